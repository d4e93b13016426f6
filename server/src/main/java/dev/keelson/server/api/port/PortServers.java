package dev.keelson.server.api.port;

import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.SocketOptions;
import dev.keelson.server.support.SocketFiles;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets of the client port and their connections. They share the event loops. */
final class PortServers {
  private static final Logger log = LoggerFactory.getLogger(PortServers.class);

  /** What etcd's gRPC library takes on top of max-request-bytes (P1). */
  static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

  private static final int ACCEPT_BACKLOG = 1_024;

  /** Chunks of 256 pages, 2 MiB, keep the memory of an idle member low. */
  private static final int CHUNK_ORDER = 8;

  private static final ByteBufAllocator BUFFERS =
      new PooledByteBufAllocator(
          PooledByteBufAllocator.defaultPreferDirect(),
          PooledByteBufAllocator.defaultNumHeapArena(),
          PooledByteBufAllocator.defaultNumDirectArena(),
          PooledByteBufAllocator.defaultPageSize(),
          CHUNK_ORDER,
          PooledByteBufAllocator.defaultSmallCacheSize(),
          PooledByteBufAllocator.defaultNormalCacheSize(),
          PooledByteBufAllocator.defaultUseCacheForAllThreads());

  private final ServerConfig.Connections settings;
  private final EventLoops loops;
  private final Function<Listener, ClientProtocols> protocols;
  private final List<SocketAddress> addresses = new ArrayList<>();

  /** Listening sockets and connections. Once closed, it also closes what is added later. */
  private final ChannelGroup channels =
      new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);

  /** Those of Unix sockets, to be removed in the end. */
  private final List<Path> files = new ArrayList<>();

  /**
   * Servers that do not listen yet.
   *
   * @param protocols makes what a listener speaks
   */
  PortServers(
      ServerConfig.Connections settings,
      EventLoops loops,
      Function<Listener, ClientProtocols> protocols) {
    this.settings = settings;
    this.loops = loops;
    this.protocols = protocols;
  }

  /** Serves at these addresses from now on. */
  void listen(List<ListenAddress> requested) throws IOException {
    for (var listener : Listener.of(requested)) {
      var bound =
          bootstrap(listener, settings.reusePort())
              .bind(prepared(listener.socket()))
              .awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw new IOException("Failed to bind to address " + listener.socket(), bound.cause());
      }
      channels.add(bound.channel());
      addresses.add(bound.channel().localAddress());
    }
  }

  /** Does not block, and never shares the TCP port with a process that still listens on it. */
  void listenExclusively(Listener listener, Consumer<Optional<Throwable>> done) {
    var bound = bootstrap(listener, false).bind(listener.socket());
    channels.add(bound.channel());
    var unused = bound.addListener(future -> done.accept(Optional.ofNullable(future.cause())));
  }

  private SocketAddress prepared(SocketAddress address) throws IOException {
    if (address instanceof UnixDomainSocketAddress unix) {
      SocketFiles.clear(unix.getPath());
      files.add(unix.getPath());
      return loops.fileAddress(unix.getPath());
    }
    return address;
  }

  private ServerBootstrap bootstrap(Listener listener, boolean reusePort) {
    var served = protocols.apply(listener);
    var bootstrap =
        new ServerBootstrap()
            .group(loops.group())
            .handler(new AcceptLimiter(listener))
            .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
            .option(ChannelOption.ALLOCATOR, BUFFERS)
            .childOption(ChannelOption.ALLOCATOR, BUFFERS)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    SocketOptions.prefer(channel);
                    served.accept(channel, listener);
                    channels.add(channel);
                  }
                });
    if (listener.socket() instanceof UnixDomainSocketAddress) {
      return bootstrap.channel(loops.fileChannelType());
    }
    if (reusePort) {
      bootstrap.option(loops.reusePort(), true);
    }
    return bootstrap.channel(loops.channelType());
  }

  /** In the order in which they were opened, with the ports that were taken. */
  List<SocketAddress> addresses() {
    return List.copyOf(addresses);
  }

  /** Stops accepting calls. Calls in progress continue. */
  void shutdown() {
    var unused = channels.close();
    files.forEach(PortServers::remove);
    files.clear();
  }

  private static void remove(Path file) {
    try {
      SocketFiles.remove(file);
    } catch (IOException e) {
      log.warn(
          "failed to remove the socket file {}; it will be removed at the next start", file, e);
    }
  }

  /** Stops accepting calls and cancels those in progress. */
  void shutdownNow() {
    var unused = channels.close();
    var ignored = channels.close(); // an HTTP/2 connection stops waiting for its client
  }

  /** Waits for the end of all connections; false if that takes longer. */
  boolean awaitTermination(long millis) throws InterruptedException {
    var closed = new CountDownLatch(1);
    channels.newCloseFuture().addListener(unused -> closed.countDown());
    return closed.await(millis, TimeUnit.MILLISECONDS);
  }
}
