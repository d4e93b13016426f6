package dev.keelson.client.socket;

import io.grpc.KnownLength;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Assembles gRPC messages, each of which has a prefix with its length. */
final class MessageFraming {
  private static final int PREFIX_BYTES = 5;

  /** The largest buffer before any bytes have arrived: the length is only the server's claim. */
  private static final int FIRST_BYTES = 1 << 20;

  private final Queue<InputStream> complete = new ArrayDeque<>();
  private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
  private ByteBuffer message = ByteBuffer.allocate(0);
  private int length;
  private final @Nullable IntFunction<ArrivingMessage> large;
  private @Nullable ArrivingMessage arriving;

  /**
   * @param large creates a large message of a given length, which is passed on before it is
   *     complete; null to assemble all messages
   */
  MessageFraming(@Nullable IntFunction<ArrivingMessage> large) {
    this.large = large;
  }

  static ByteBuffer framed(byte[] message) {
    var framed = ByteBuffer.allocate(PREFIX_BYTES + message.length);
    return framed.put((byte) 0).putInt(message.length).put(message).flip(); // 0: not compressed
  }

  void add(ByteBuffer content) throws IOException {
    while (content.hasRemaining()) {
      if (prefix.hasRemaining()) {
        move(content, prefix);
        if (!prefix.hasRemaining()) {
          begin();
        }
      } else if (arriving != null) {
        if (arriving.add(content)) {
          arriving = null;
          prefix.clear();
        }
      } else {
        makeRoom();
        move(content, message);
      }
      if (!prefix.hasRemaining() && arriving == null && message.position() == length) {
        complete.add(new WholeMessage(message.array()));
        prefix.clear();
      }
    }
  }

  private void begin() throws IOException {
    if (prefix.get(0) != 0) {
      throw new IOException("received a compressed response, but compression was not requested");
    }
    length = prefix.getInt(1);
    if (length < 0) {
      throw new IOException("the response exceeds the limit of 2 GiB");
    }
    if (large != null && length > FIRST_BYTES) {
      arriving = large.apply(length);
      complete.add(arriving);
    } else {
      message = ByteBuffer.allocate(Math.min(length, FIRST_BYTES));
    }
  }

  private void makeRoom() {
    if (!message.hasRemaining()) {
      int size = (int) Math.min(length, 2L * message.capacity());
      message = ByteBuffer.allocate(size).put(message.flip());
    }
  }

  private static void move(ByteBuffer from, ByteBuffer to) {
    int bytes = Math.min(from.remaining(), to.remaining());
    to.put(from.slice(from.position(), bytes));
    from.position(from.position() + bytes);
  }

  boolean hasNext() {
    return !complete.isEmpty();
  }

  InputStream next() {
    return complete.remove();
  }

  boolean isInsideMessage() {
    return prefix.position() > 0;
  }

  /** Whether the receiver has to read before the server may send more. */
  boolean isFull() {
    return hasNext() || (arriving != null && arriving.isFull());
  }

  /** Reports the end of the call to the reader of an incomplete message. */
  void fail(Status why) {
    if (arriving != null) {
      arriving.fail(why);
    }
  }

  /** A message of known length is parsed at once, and any other in pieces of 4 KiB. */
  private static final class WholeMessage extends ByteArrayInputStream implements KnownLength {
    WholeMessage(byte[] message) {
      super(message);
    }
  }
}
