package dev.keelson.server.api.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import java.util.Optional;

/** Upgrades a connection to a WebSocket (RFC 6455, GW12). */
final class WebSocketUpgrade {
  /** The sub-protocol that carries a token: web pages cannot set headers. */
  private static final String TOKEN_PROTOCOL = "Bearer";

  private WebSocketUpgrade() {}

  static boolean isAsked(HttpRequest request) {
    return request.method().equals(HttpMethod.GET)
        && request
            .headers()
            .containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
        && request.headers().contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
  }

  /** The request as the service sees it: a POST with the token in its usual header. */
  static HttpHead headOf(HttpHead head) {
    var headers = head.headers().copy();
    token(headers).ifPresent(token -> headers.set(HttpHeaderNames.AUTHORIZATION, token));
    return new HttpHead(
        HttpMethod.POST.name(),
        head.path(),
        head.parameters(),
        headers,
        head.client(),
        head.remote());
  }

  private static Optional<String> token(HttpHeaders headers) {
    String protocols = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "");
    int comma = protocols.indexOf(',');
    return comma > 0 && protocols.substring(0, comma).strip().equals(TOKEN_PROTOCOL)
        ? Optional.of(TOKEN_PROTOCOL + " " + protocols.substring(comma + 1).strip())
        : Optional.empty();
  }

  /**
   * Answers the upgrade request, then passes the connection's frames to the handler of this
   * context.
   *
   * @return false if the request cannot begin a WebSocket
   */
  static boolean accept(ChannelHandlerContext context, HttpRequest request, int maxMessageBytes) {
    var factory =
        new WebSocketServerHandshakerFactory(request.uri(), TOKEN_PROTOCOL, false, maxMessageBytes);
    var handshaker = factory.newHandshaker(request);
    if (handshaker == null) {
      return false; // an unsupported version of the protocol
    }
    var whole =
        new DefaultFullHttpRequest(
            request.protocolVersion(), request.method(), request.uri(), Unpooled.EMPTY_BUFFER);
    whole.headers().set(request.headers());
    try {
      handshaker.handshake(context, whole).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    } catch (WebSocketHandshakeException e) {
      return false; // for example without a key
    }
    context
        .pipeline()
        .addBefore(context.name(), null, new WebSocketFrameAggregator(maxMessageBytes));
    return true;
  }
}
