package dev.keelson.server.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryReservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Locale;
import java.util.Map;

/** One request and its answer on a stream of an HTTP/2 connection, whose thread it stays on. */
final class Http2Exchange implements HttpExchange {
  /** What may wait for the client before the sender pauses. */
  private static final int MAX_UNSENT_BYTES = 64 << 10;

  /** The most that the receiver gets at once of what has waited. */
  private static final int PART_BYTES = 16 << 10;

  /** Netty's objects for a frame that waits for the client's window. */
  private static final int FRAME_BYTES = 256;

  private final Http2ConnectionHandler handler;
  private final ChannelHandlerContext context;
  private final Http2Stream stream;
  private final boolean headAlone;
  private final MemoryReservation state;
  private final MemoryReservation input;
  private final MemoryReservation output;
  private HttpReceiver receiver = HttpReceiver.NOBODY;

  /** What came while the receiver had paused. A copy: a slice would keep a whole read buffer. */
  private ByteBuf waiting = Unpooled.EMPTY_BUFFER;

  private boolean reading = true;
  private boolean received;
  private boolean bodyEnded;
  private boolean started;
  private boolean finished;
  private boolean over;
  private int unsentBytes;

  /**
   * For one stream.
   *
   * @param headAlone whether the answer must have no body
   */
  Http2Exchange(
      Http2ConnectionHandler handler,
      ChannelHandlerContext context,
      Http2Stream stream,
      boolean headAlone,
      ClientAccount account) {
    this.handler = handler;
    this.context = context;
    this.stream = stream;
    this.headAlone = headAlone;
    this.state = account.reservation(Use.STATE);
    this.input = account.reservation(Use.INPUT);
    this.output = account.reservation(Use.OUTPUT);
  }

  /** Charges the request's head to the budget; false if there is no memory for it. */
  boolean admit(long headBytes) {
    return state.set(headBytes);
  }

  void open(HttpReceiver opened) {
    receiver = opened;
  }

  // The request's body

  /** Takes a part; returns how many bytes the client may send for it anew. */
  int receive(ByteBuf part, int padding, boolean last) {
    received |= last;
    if (!reading && !finished && part.isReadable()) {
      if (!waiting.isReadable()) {
        waiting = Unpooled.buffer(part.readableBytes());
      }
      waiting.discardSomeReadBytes().writeBytes(part);
      input.set(waiting.capacity());
      return padding;
    }
    int size = part.readableBytes() + padding; // the receiver reads it
    pass(part);
    return size;
  }

  private void pass(ByteBuf part) {
    if (finished || over) {
      return;
    }
    if (part.isReadable()) {
      reading = receiver.body(part);
    }
    if (received && !waiting.isReadable() && !finished && !bodyEnded) {
      bodyEnded = true;
      receiver.bodyEnded();
    }
  }

  @Override
  public void readOn() {
    if (reading || finished || over) {
      return;
    }
    reading = true;
    int passed = 0;
    while (reading && waiting.isReadable()) {
      int size = Math.min(waiting.readableBytes(), PART_BYTES);
      passed += size;
      pass(waiting.readSlice(size));
    }
    if (!waiting.isReadable()) {
      forgetWaiting();
    }
    allow(passed);
  }

  private void forgetWaiting() {
    waiting = Unpooled.EMPTY_BUFFER; // on the heap, and not pooled
    input.set(0);
  }

  private void allow(int bytes) {
    if (bytes == 0 || over) {
      return;
    }
    try {
      if (handler.connection().local().flowController().consumeBytes(stream, bytes)) {
        handler.flush(context);
      }
    } catch (Http2Exception e) {
      handler.onError(context, true, e);
    }
  }

  /** The stream has ended: after the answer, or because its client has gone. */
  void closed() {
    forgetWaiting();
    state.close();
    if (!finished) {
      end(false);
    }
  }

  private void end(boolean answered) {
    if (!over) {
      over = true;
      receiver.ended(answered);
    }
  }

  // The answer

  @Override
  public EventLoop loop() {
    return context.channel().eventLoop();
  }

  @Override
  public boolean isWritable() {
    return !finished && !over && unsentBytes < MAX_UNSENT_BYTES;
  }

  @Override
  public void reply(HttpReply reply) {
    if (started || over) {
      return;
    }
    var body = Unpooled.wrappedBuffer(reply.body().getBytes(UTF_8));
    var head = head(reply.status(), reply.contentType(), reply.headers());
    head.setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    if (headAlone || !body.isReadable()) {
      body.release();
      begin(head, true);
    } else {
      begin(head, false);
      write(body, true);
    }
  }

  @Override
  public void start(String contentType, Map<String, String> headers) {
    if (!started && !over) {
      begin(head(200, contentType, headers), false);
    }
  }

  private static Http2Headers head(int status, String contentType, Map<String, String> headers) {
    var head = new DefaultHttp2Headers().status(Integer.toString(status));
    if (!contentType.isEmpty()) {
      head.set(HttpHeaderNames.CONTENT_TYPE, contentType);
    }
    headers.forEach((name, value) -> head.set(name.toLowerCase(Locale.ROOT), value));
    return head;
  }

  private void begin(Http2Headers head, boolean last) {
    started = true;
    var sent =
        handler.encoder().writeHeaders(context, stream.id(), head, 0, last, context.newPromise());
    if (last) {
      finishWith(sent);
    }
    handler.flush(context);
  }

  @Override
  public void send(ByteBuf part) {
    if (finished || over) {
      part.release();
    } else {
      write(part, false);
    }
  }

  @Override
  public void abort() {
    if (!finished && !over) {
      // A reset is not flow-controlled, and would overtake the pieces that wait for the window.
      handler
          .encoder()
          .writeData(context, stream.id(), Unpooled.EMPTY_BUFFER, 0, false, context.newPromise())
          .addListener(
              sent -> {
                if (sent.isSuccess()) {
                  reset(Http2Error.INTERNAL_ERROR);
                }
              });
      handler.flush(context);
    }
  }

  private void reset(Http2Error error) {
    var unused = handler.resetStream(context, stream.id(), error.code(), context.newPromise());
    handler.flush(context);
  }

  @Override
  public void finish() {
    if (started && !finished && !over) {
      write(Unpooled.EMPTY_BUFFER, true);
    }
  }

  private void write(ByteBuf part, boolean last) {
    int size = part.readableBytes();
    unsentBytes += size;
    int heldBytes = FRAME_BYTES + part.capacity();
    output.add(heldBytes);
    var sent =
        handler.encoder().writeData(context, stream.id(), part, 0, last, context.newPromise());
    sent.addListener(
        unused -> {
          output.add(-heldBytes);
          taken(size);
        });
    if (last) {
      finishWith(sent);
    }
    handler.flush(context);
  }

  private void taken(int size) {
    boolean waited = unsentBytes >= MAX_UNSENT_BYTES;
    unsentBytes -= size;
    if (waited && isWritable()) {
      receiver.writable();
    }
  }

  private void finishWith(ChannelFuture sent) {
    finished = true;
    sent.addListener(
        unused -> {
          end(sent.isSuccess());
          if (!received) {
            // What is still on its way is of no use (RFC 9113, section 8.1).
            reset(Http2Error.NO_ERROR);
          }
        });
  }
}
