package dev.keelson.server.api.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/** Detects from the first byte whether a connection uses TLS, where a listener accepts both. */
final class TlsDetector extends ChannelInboundHandlerAdapter {
  /** The type of a TLS handshake record. No HTTP request starts with this byte. */
  private static final byte HANDSHAKE_RECORD = 0x16;

  /** Appends the handlers of a connection to its pipeline. */
  interface Setup {
    void addHandlers(boolean tls);
  }

  private final Setup setup;
  private final long timeoutMillis;
  private Runnable cancelTimeout = () -> {};

  private TlsDetector(Setup setup, long timeoutMillis) {
    this.setup = setup;
    this.timeoutMillis = timeoutMillis;
  }

  /** Runs the setup as soon as it is known whether the connection uses TLS. */
  static void whenKnown(Channel channel, Listener listener, long timeoutMillis, Setup setup) {
    if (listener.plaintext() && listener.tls()) {
      channel.pipeline().addLast(new TlsDetector(setup, timeoutMillis));
    } else {
      setup.addHandlers(listener.tls());
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    var timeout =
        context.executor().schedule(() -> close(context), timeoutMillis, TimeUnit.MILLISECONDS);
    cancelTimeout =
        () -> {
          var unused = timeout.cancel(false);
        };
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    cancelTimeout.run();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var bytes = (ByteBuf) message;
    setup.addHandlers(bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD);
    context.pipeline().remove(this);
    context.fireChannelRead(bytes);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(context); // reset by the client
  }

  private static void close(ChannelHandlerContext context) {
    var unused = context.close();
  }
}
