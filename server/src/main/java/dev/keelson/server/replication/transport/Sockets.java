package dev.keelson.server.replication.transport;

import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.support.SocketFiles;
import dev.keelson.tls.TlsContexts;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Netty's sockets as this transport uses them: one event loop, epoll where the machine has it. */
final class Sockets implements AutoCloseable {
  /** Encoded bytes a connection holds before it asks us to wait, and to go on. */
  private static final WriteBufferWaterMark WRITE_MARKS =
      new WriteBufferWaterMark(512 << 10, 1 << 20);

  private static final int PAGE_BYTES = 8 << 10;

  /** Chunks of 128 pages, 1 MiB, hold two reads of the maximum size. */
  private static final int CHUNK_ORDER = 7;

  /**
   * With a heap of at most 512 MiB, Netty's default allocator does not pool buffers above 16 KiB,
   * so every batch would allocate and clear new native memory.
   */
  private static final ByteBufAllocator BUFFERS =
      new PooledByteBufAllocator(
          true,
          1,
          1,
          PAGE_BYTES,
          CHUNK_ORDER,
          PooledByteBufAllocator.defaultSmallCacheSize(),
          PooledByteBufAllocator.defaultNormalCacheSize(),
          false);

  private static final Duration CLOSE_WITHIN = Duration.ofSeconds(5);

  private final EventLoopGroup loop;
  private final boolean epoll = Epoll.isAvailable();
  private final ReadBuffers readBuffers = new ReadBuffers();
  private final PendingHandshakes handshakes = new PendingHandshakes();
  private final LinkSecurity security;

  private final ChannelGroup listeners;

  /** All that are open, whether or not their handshake is done. */
  private final ChannelGroup connections;

  Sockets(LinkSecurity security, UncaughtExceptionHandler bugs) {
    IoHandlerFactory io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    this.loop = new MultiThreadIoEventLoopGroup(1, threads(bugs), io);
    this.security = security;
    this.listeners = new DefaultChannelGroup(loop.next());
    this.connections = new DefaultChannelGroup(loop.next());
  }

  private static ThreadFactory threads(UncaughtExceptionHandler bugs) {
    var plain = new DefaultThreadFactory("keelson-peer");
    return task -> {
      var thread = plain.newThread(task);
      thread.setUncaughtExceptionHandler(bugs);
      return thread;
    };
  }

  LinkSecurity security() {
    return security;
  }

  EventLoopGroup loop() {
    return loop;
  }

  boolean isOnLoop() {
    return loop.next().inEventLoop();
  }

  /**
   * Dials with this; each connection gets a handler of its own.
   *
   * @param failed is told why a handshake failed on a connection that was made
   */
  Bootstrap dialler(
      PeerUrl url,
      Duration connectTimeout,
      FrameHandler handler,
      Consumer<DisconnectReason> failed) {
    var bootstrap = new Bootstrap();
    if (url.isSocketFile()) {
      bootstrap.channel(epoll ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class);
    } else {
      bootstrap.channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }
    return bootstrap
        .group(loop)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_MARKS)
        .option(ChannelOption.RECVBUF_ALLOCATOR, readBuffers)
        .option(ChannelOption.ALLOCATOR, BUFFERS)
        .handler(initializer(channel -> security.dialled(channel, url, failed), unused -> handler));
  }

  /**
   * Accepts with this; each connection gets the handler that is made for it.
   *
   * @param sharesPort with other listeners that ask for it, too
   */
  private ServerBootstrap acceptor(
      PeerUrl url, boolean sharesPort, Function<Channel, FrameHandler> handlers) {
    Consumer<Channel> secure = url.isSecure() ? security::accepted : unused -> {};
    var bootstrap =
        new ServerBootstrap()
            .group(loop)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_MARKS)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, readBuffers)
            .childOption(ChannelOption.ALLOCATOR, BUFFERS)
            .childHandler(initializer(secure.andThen(handshakes::add), handlers));
    if (url.isSocketFile()) {
      return bootstrap.channel(
          epoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class);
    }
    if (sharesPort) {
      bootstrap.option(
          epoll
              ? UnixChannelOption.SO_REUSEPORT
              : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT),
          true);
    }
    return bootstrap
        .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true);
  }

  /** The address of a Unix socket, as this transport's channels take it. */
  SocketAddress fileAddress(PeerUrl url) {
    return epoll ? new DomainSocketAddress(url.host()) : UnixDomainSocketAddress.of(url.host());
  }

  /**
   * Listens on a URL.
   *
   * @throws IOException with one line for the operator
   */
  Channel listen(String text, TransportConfig config, Function<Channel, FrameHandler> handlers)
      throws IOException {
    var url =
        PeerUrl.parse(text)
            .orElseThrow(() -> new IOException("listen URL " + text + " is not http://host:port"));
    if (url.isSecure() && !config.tls().map(TlsContexts::canListen).orElse(false)) {
      throw new IOException("cannot listen on " + text + ": no peer certificate is configured");
    }
    if (url.isSocketFile()) {
      SocketFiles.clear(Path.of(url.host()));
    }
    var address =
        url.isSocketFile() ? fileAddress(url) : new InetSocketAddress(url.host(), url.port());
    if (address instanceof InetSocketAddress host && host.isUnresolved()) {
      throw new IOException("cannot listen on " + text + ": failed to resolve host " + url.host());
    }
    var bound = acceptor(url, config.reusePort(), handlers).bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "cannot listen on " + text + ": " + bound.cause().getMessage(), bound.cause());
    }
    listeners.add(bound.channel());
    return bound.channel();
  }

  private ChannelInitializer<Channel> initializer(
      Consumer<Channel> secure, Function<Channel, FrameHandler> handlers) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        connections.add(channel);
        SocketOptions.prefer(channel);
        secure.accept(channel);
        channel
            .pipeline()
            .addLast(new FrameConnection(channel, handshakes, handlers.apply(channel)));
      }
    };
  }

  @Override
  public void close() {
    // A busy loop may end without closing its channels, and the ports may be needed next.
    listeners.close().awaitUninterruptibly();
    connections.close().awaitUninterruptibly(CLOSE_WITHIN.toMillis());
    loop.shutdownGracefully(0, CLOSE_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_WITHIN.toMillis() * 2);
    security.close();
  }
}
