package dev.keelson.server.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryReservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Map;

/**
 * One call over a WebSocket (GW12). Each message is one object of the request's stream, and each
 * answer a message. Closing either side ends the call. Confined to the connection's thread.
 */
final class WebSocketExchange implements HttpExchange {
  private static final int FRAME_BYTES = 256;

  private final ChannelHandlerContext connection;

  /** All of {@link #waiting}; released when that is empty. */
  private final MemoryReservation input;

  private HttpReceiver receiver = HttpReceiver.NOBODY;

  /** Read but not handled yet: at most what one read of the socket returned. */
  private final ArrayDeque<WebSocketFrame> waiting = new ArrayDeque<>();

  private boolean reading = true;
  private boolean working;
  private boolean asked;
  private boolean withinMessage;
  private boolean over;

  WebSocketExchange(ChannelHandlerContext connection, ClientAccount account) {
    this.input = account.reservation(Use.INPUT);
    this.connection = connection;
  }

  void open(HttpReceiver opened) {
    receiver = opened;
  }

  // Frames from the client

  void receive(Object message) {
    if (message instanceof WebSocketFrame frame) {
      asked = false;
      int size = FRAME_BYTES + frame.content().capacity();
      waiting.add(frame);
      work();
      if (!waiting.isEmpty()) {
        input.add(size);
      }
    } else {
      ReferenceCountUtil.release(message); // the end of the upgrade request
    }
  }

  private void work() {
    if (working) {
      return;
    }
    working = true;
    while (reading && !waiting.isEmpty()) {
      var frame = waiting.remove();
      try {
        take(frame);
      } finally {
        frame.release();
      }
    }
    working = false;
    if (waiting.isEmpty()) {
      input.set(0);
    }
    connection.channel().config().setAutoRead(waiting.isEmpty());
  }

  private void take(WebSocketFrame frame) {
    switch (frame) {
      case TextWebSocketFrame text -> message(text.content());
      case BinaryWebSocketFrame bytes -> message(bytes.content());
      case PingWebSocketFrame ping -> write(new PongWebSocketFrame(ping.content().retain()));
      case CloseWebSocketFrame unused -> {
        gone();
        var ignored = close();
      }
      default -> {} // a pong; fragments were joined before
    }
  }

  private void message(ByteBuf content) {
    if (!over) {
      reading = receiver.body(content);
      if (!over) {
        receiver.messageEnded();
      }
    }
  }

  @Override
  public void readOn() {
    if (!reading) {
      reading = true;
      work();
    }
  }

  /** Called when no frame has passed for a while. */
  void idle() {
    if (asked) {
      var unused = connection.close(); // it has not answered a ping
    } else {
      asked = true;
      write(new PingWebSocketFrame());
    }
  }

  void writable() {
    if (!over) {
      receiver.writable();
    }
  }

  void closed() {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    input.close();
    gone();
  }

  private void gone() {
    if (!over) {
      over = true;
      receiver.ended(false);
    }
  }

  // Answers of the call

  @Override
  public EventLoop loop() {
    return connection.channel().eventLoop();
  }

  @Override
  public boolean isWritable() {
    return !over && connection.channel().isWritable();
  }

  @Override
  public void reply(HttpReply reply) {
    if (!over) {
      write(new TextWebSocketFrame(Unpooled.wrappedBuffer(reply.body().getBytes(UTF_8))));
      finish();
    }
  }

  @Override
  public void start(String contentType, Map<String, String> headers) {}

  @Override
  public void send(ByteBuf part) {
    send(part, true);
  }

  @Override
  public void send(ByteBuf piece, boolean last) {
    if (over) {
      piece.release();
      return;
    }
    boolean continues = withinMessage;
    withinMessage = !last;
    write(
        continues
            ? new ContinuationWebSocketFrame(last, 0, piece)
            : new TextWebSocketFrame(last, 0, piece));
  }

  @Override
  public void abort() {
    OpenExchange.closeWhenSent(connection);
  }

  @Override
  public void finish() {
    if (!over) {
      over = true;
      close().addListener(unused -> receiver.ended(true));
    }
  }

  private void write(WebSocketFrame frame) {
    connection.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private ChannelFuture close() {
    return connection
        .writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE))
        .addListener(ChannelFutureListener.CLOSE);
  }
}
