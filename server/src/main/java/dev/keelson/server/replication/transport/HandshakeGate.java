package dev.keelson.server.replication.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Hides a connection from the handlers behind this one until its TLS handshake is done. They never
 * hear of one whose handshake fails.
 */
final class HandshakeGate extends ChannelInboundHandlerAdapter {
  private final Consumer<Optional<Throwable>> done;

  /**
   * For one connection.
   *
   * @param done is told once how the handshake ended: empty if it succeeded
   */
  HandshakeGate(Consumer<Optional<Throwable>> done) {
    this.done = done;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {}

  @Override
  public void channelInactive(ChannelHandlerContext context) {}

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof SslHandshakeCompletionEvent end)) {
      context.fireUserEventTriggered(event);
    } else if (end.isSuccess()) {
      done.accept(Optional.empty());
      context.fireChannelActive();
      context.pipeline().remove(this);
    } else {
      done.accept(Optional.of(end.cause()));
    }
  }

  /** Of a handshake that fails, which its event tells as well. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var unused = context.close();
  }
}
