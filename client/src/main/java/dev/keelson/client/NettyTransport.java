package dev.keelson.client;

import dev.keelson.api.net.Hosts;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** gRPC connections with Netty, all on one event loop. */
final class NettyTransport implements Transport {
  private static final int WINDOW_BYTES = 1 << 20;
  private static final long STOP_SECONDS = 10;

  private final @Nullable SslContext context;
  private final @Nullable String serverName;
  private final EventLoopGroup group;
  private final EventLoop loop;

  /**
   * @param tls null for plain text
   */
  NettyTransport(@Nullable Tls tls) {
    context = tls == null ? null : tls.context();
    serverName = tls == null ? null : tls.serverName();
    group = newGroup();
    loop = group.next();
  }

  @SuppressWarnings("deprecation") // The replacement is missing in Netty 4.1.
  private static EventLoopGroup newGroup() {
    var threads = new DefaultThreadFactory("keelson-java-client", true);
    return new io.netty.channel.nio.NioEventLoopGroup(1, threads);
  }

  @Override
  public ScheduledExecutorService loop() {
    return loop;
  }

  @Override
  public boolean isLoop() {
    return loop.inEventLoop();
  }

  @Override
  public ManagedChannel connect(String authority, KeepAlive keepAlive) {
    return connect(authority, keepAlive, 0);
  }

  @Override
  @SuppressWarnings("deprecation") // The replacement is a registry for the whole JVM.
  public ManagedChannel connect(String authority, KeepAlive keepAlive, int firstAddress) {
    var builder =
        NettyChannelBuilder.forTarget(Hosts.grpcTarget(authority))
            .eventLoopGroup(group)
            .channelType(NioSocketChannel.class)
            .directExecutor()
            .disableServiceConfigLookUp()
            .maxTraceEvents(0)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .flowControlWindow(WINDOW_BYTES)
            .keepAliveTime(keepAlive.silence().toNanos(), TimeUnit.NANOSECONDS)
            .keepAliveTimeout(keepAlive.timeout().toNanos(), TimeUnit.NANOSECONDS)
            .keepAliveWithoutCalls(false);
    if (firstAddress != 0) {
      builder.nameResolverFactory(new RotatedAddresses(firstAddress));
    }
    if (context == null) {
      return builder.usePlaintext().build();
    }
    if (serverName != null) {
      builder.overrideAuthority(serverName);
    }
    return builder.sslContext(context).build();
  }

  @Override
  public void close() {
    var stopped = group.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS);
    if (!loop.inEventLoop()) {
      stopped.awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
    }
  }
}
