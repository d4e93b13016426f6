package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.ConnectionMeter;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.http.HealthEndpoint;
import dev.keelson.server.api.http.HttpHeads;
import dev.keelson.server.cluster.NotReadyReason;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Listens in place of the client port while there is no member yet: every request over HTTP/1.1 is
 * told what the process waits for, as GET /health tells it of a member. GET /livez is content,
 * since a restart would not help.
 */
public final class WaitingPort implements AutoCloseable {
  private static final int PATIENCE_SECONDS = 10;

  private final EventLoops loops;
  private final MemoryBudget memoryBudget =
      new MemoryBudget(CallBudget.fitting(Runtime.getRuntime().maxMemory(), 0));
  private final List<Channel> listeners = new ArrayList<>();

  private WaitingPort(EventLoops loops) {
    this.loops = loops;
    loops.repeat(MemoryBudget.TICK_MILLIS, memoryBudget::tick);
  }

  /**
   * Answers from now on.
   *
   * @param tls for the addresses that have it
   * @param reason what the process waits for at the moment
   * @throws IOException if an address cannot be bound
   */
  public static WaitingPort start(
      List<ListenAddress> addresses,
      Optional<PortSecurity> tls,
      Supplier<NotReadyReason> reason,
      UncaughtExceptionHandler bugs)
      throws IOException {
    var port = new WaitingPort(EventLoops.start(1, bugs));
    for (var listener : Listener.of(addresses)) {
      // A Unix socket has no probe that looks there.
      if (listener.socket() instanceof InetSocketAddress socket) {
        var bound = port.bootstrap(listener, tls, reason).bind(socket).awaitUninterruptibly();
        if (!bound.isSuccess()) {
          port.close();
          throw new IOException(
              "cannot listen on " + socket + ": " + bound.cause().getMessage(), bound.cause());
        }
        port.listeners.add(bound.channel());
      }
    }
    return port;
  }

  private ServerBootstrap bootstrap(
      Listener listener, Optional<PortSecurity> tls, Supplier<NotReadyReason> reason) {
    return new ServerBootstrap()
        .group(loops.group())
        .handler(new AcceptLimiter(listener))
        .channel(loops.channelType())
        .childHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                ConnectionMeter.install(channel, memoryBudget, listener.tls());
                TlsDetector.whenKnown(
                    channel,
                    listener,
                    TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS),
                    encrypted -> serve(channel, encrypted ? tls : Optional.empty(), reason));
              }
            });
  }

  private static void serve(
      Channel channel, Optional<PortSecurity> tls, Supplier<NotReadyReason> reason) {
    var pipeline = channel.pipeline();
    tls.ifPresent(
        security -> pipeline.addLast(security.contexts().get().newHandler(channel.alloc())));
    pipeline.addLast(
        new ReadTimeoutHandler(PATIENCE_SECONDS), HttpHeads.codec(), new Answer(reason));
  }

  @Override
  public void close() {
    // A busy loop may end without closing them, and the member needs these ports next.
    listeners.forEach(listener -> listener.close().awaitUninterruptibly());
    loops.close();
  }

  /** Of one connection, which ends with it. */
  private static final class Answer extends SimpleChannelInboundHandler<HttpRequest> {
    private final Supplier<NotReadyReason> reason;

    Answer(Supplier<NotReadyReason> reason) {
      this.reason = reason;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
      if (request.protocolVersion().majorVersion() > 1) {
        // The preface of HTTP/2. gRPC clients retry after a closed connection, but not all do after
        // a response in another protocol.
        var unused = context.close();
        return;
      }
      boolean isProbeOfLife = request.uri().startsWith("/livez");
      var text = isProbeOfLife ? "ok\n" : HealthEndpoint.unhealthy(reason.get());
      var response =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              isProbeOfLife ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
              Unpooled.copiedBuffer(text, UTF_8));
      response
          .headers()
          .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
          .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      var unused = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var unused = context.close(); // a client that speaks something else, or has gone
    }
  }
}
