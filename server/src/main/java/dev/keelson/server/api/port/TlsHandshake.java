package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

/** Waits for the end of one connection's TLS handshake. */
final class TlsHandshake extends ChannelInboundHandlerAdapter {
  /** For a person with a browser or curl; a gRPC client quotes it. */
  private static final byte[] PLAIN_CLIENT =
      """
      HTTP/1.0 400 Bad Request\r
      Content-Type: text/plain; charset=utf-8\r
      Connection: close\r
      \r
      This port requires TLS: use https://
      """
          .getBytes(US_ASCII);

  private final TlsHandshakes all;
  private final ChannelHandler next;

  TlsHandshake(TlsHandshakes all, ChannelHandler next) {
    this.all = all;
    this.next = next;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    var tls = all.begin(context.channel());
    context.pipeline().addBefore(context.name(), null, tls);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    all.ended(context.channel());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    switch (event) {
      case SslHandshakeCompletionEvent done when done.isSuccess() -> succeeded(context);
      case SslHandshakeCompletionEvent done -> failed(context, done.cause());
      default -> context.fireUserEventTriggered(event);
    }
  }

  private void succeeded(ChannelHandlerContext context) {
    var session = context.pipeline().get(SslHandler.class).engine().getSession();
    all.clientOf(session).attachTo(context.channel());
    context.pipeline().replace(this, null, next);
  }

  /** The connection is closed after this. */
  private void failed(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof NotSslRecordException) {
      var beforeTls = context.pipeline().context(SslHandler.class);
      var unused = beforeTls.writeAndFlush(Unpooled.wrappedBuffer(PLAIN_CLIENT));
    }
    all.failed(context.channel(), cause);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var unused = context.close(); // told of already, or a lost connection
  }
}
