package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.MessageLite;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.MemoryReservation;
import dev.keelson.server.api.http.HttpExchange;
import io.netty.buffer.Unpooled;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The large responses of one call. They wait in protobuf's encoding, and are printed as JSON only
 * as fast as the client reads. Confined to the connection's thread, except for {@link #add}.
 */
final class LargeResponses {
  /** What is printed in one turn of the connection's thread. */
  private static final int SLICE_BYTES = 48 << 10;

  private final MethodDescriptor method;
  private final HttpExchange exchange;
  private final MemoryReservation memory;
  private final Runnable drained;
  private final Queue<AnswerPart> waiting = new ConcurrentLinkedQueue<>();

  /** Of the response whose text has begun. */
  private @Nullable JsonTranscoder transcoder;

  /** Bytes of the first waiting part that were printed. */
  private int printed;

  private boolean scheduled;

  /**
   * Holds nothing yet.
   *
   * @param drained runs whenever everything that was added has been printed
   */
  LargeResponses(
      MethodDescriptor method, HttpExchange exchange, ClientAccount account, Runnable drained) {
    this.method = method;
    this.exchange = exchange;
    this.memory = account.reservation(Use.OUTPUT);
    this.drained = drained;
  }

  /** Adds a response or a part of one; false if there is no memory for it. */
  boolean add(Object response, int size) {
    if (!memory.add(size)) {
      return false;
    }
    waiting.add(
        switch (response) {
          case AnswerPart part -> part.retain();
          case EncodedAnswer encoded -> new AnswerPart(encoded.toArray(), 0, size);
          default -> new AnswerPart(((MessageLite) response).toByteArray(), 0, size);
        });
    return true;
  }

  boolean isIdle() {
    return waiting.isEmpty();
  }

  /** Whether the end of a response waits to be printed. */
  boolean hasCompleteResponse() {
    return !waiting.isEmpty() && waiting.stream().anyMatch(AnswerPart::isLast);
  }

  /** Whether the text that was sent stops in the middle of a response. */
  boolean isWithinResponse() {
    return transcoder != null;
  }

  /** Continues printing in a later turn, so that other calls of the thread are not delayed. */
  void resume() {
    if (!scheduled) {
      scheduled = true;
      // Netty would run a chain of plain tasks for a second before it reads any socket.
      var unused = exchange.loop().schedule(this::printSlice, 0, TimeUnit.NANOSECONDS);
    }
  }

  private void printSlice() {
    scheduled = false;
    var part = waiting.peek();
    if (part == null || !exchange.isWritable()) {
      return;
    }
    int length = Math.min(SLICE_BYTES, part.size() - printed);
    var text = Unpooled.buffer(length + length / 2);
    if (transcoder == null) {
      text.writeCharSequence(SmallResponse.prefix(method), US_ASCII);
      transcoder = new JsonTranscoder(method.getOutputType(), text);
    }
    transcoder.print(part.toArray(), printed, printed + length, text);
    printed += length;
    boolean last = printed == part.size() && part.isLast();
    if (last) {
      transcoder.end(text);
      text.writeCharSequence(SmallResponse.suffix(method), US_ASCII);
      transcoder = null;
    }
    if (printed == part.size()) {
      printed = 0;
      waiting.remove();
      memory.add(-part.size());
    }
    exchange.send(text, last);
    if (waiting.isEmpty()) {
      drained.run();
    } else {
      resume();
    }
  }

  void close() {
    waiting.clear();
    memory.close();
  }
}
