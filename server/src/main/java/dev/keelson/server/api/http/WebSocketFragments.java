package dev.keelson.server.api.http;

import dev.keelson.server.api.call.ClientAccount;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;

/**
 * Keeps the fragments of a WebSocket message charged until the message is complete, even if control
 * frames come between them.
 */
final class WebSocketFragments extends ChannelInboundHandlerAdapter {
  private final ClientAccount account;
  private boolean withinMessage;

  WebSocketFragments(ClientAccount account) {
    this.account = account;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof TextWebSocketFrame
        || message instanceof BinaryWebSocketFrame
        || message instanceof ContinuationWebSocketFrame) {
      withinMessage = !((WebSocketFrame) message).isFinalFragment();
    }
    if (!withinMessage) {
      account.decoded();
    }
    context.fireChannelRead(message);
  }
}
