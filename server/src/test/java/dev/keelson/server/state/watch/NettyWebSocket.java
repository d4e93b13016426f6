package dev.keelson.server.state.watch;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A WebSocket client that always reports the end of its connection. The JDK's client does not: it
 * calls neither {@code onClose} nor {@code onError} if it reads the end of the stream while it is
 * still delivering the last message.
 */
final class NettyWebSocket extends SimpleChannelInboundHandler<TextWebSocketFrame> {
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<String> texts;
  private final Consumer<String> onText;
  private final Consumer<String> onEnd;

  /** Sends the texts once the connection is open. {@code onEnd} may be called more than once. */
  NettyWebSocket(List<String> texts, Consumer<String> onText, Consumer<String> onEnd) {
    this.texts = texts;
    this.onText = onText;
    this.onEnd = onEnd;
  }

  void connect(URI uri, HttpHeaders headers) {
    var config =
        WebSocketClientProtocolConfig.newBuilder()
            .webSocketUri(uri)
            .customHeaders(headers)
            .generateOriginHeader(false)
            .maxFramePayloadLength(Integer.MAX_VALUE)
            .handshakeTimeoutMillis(TimeUnit.HOURS.toMillis(1))
            .build();
    var initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channel
                .pipeline()
                .addLast(
                    new HttpClientCodec(),
                    new HttpObjectAggregator(1 << 16),
                    new WebSocketClientProtocolHandler(config),
                    new WebSocketFrameAggregator(Integer.MAX_VALUE),
                    NettyWebSocket.this);
          }
        };
    var _ =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(initializer)
            .connect(uri.getHost(), uri.getPort())
            .channel()
            .closeFuture()
            .addListener(_ -> onEnd.accept("closed"));
  }

  void close() {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
      for (String text : texts) {
        var _ = context.writeAndFlush(new TextWebSocketFrame(text));
      }
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, TextWebSocketFrame frame) {
    onText.accept(frame.text());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    onEnd.accept("closed " + failure);
  }
}
