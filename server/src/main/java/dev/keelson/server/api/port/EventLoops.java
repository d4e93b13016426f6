package dev.keelson.server.api.port;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads of the client port: epoll where the system has it. */
public record EventLoops(
    EventLoopGroup group, Class<? extends ServerChannel> channelType, UncaughtExceptionHandler bugs)
    implements AutoCloseable {
  private static final long CLOSE_MILLIS = 1_000;

  public static EventLoops start(int threads, UncaughtExceptionHandler bugs) {
    var number = new AtomicInteger();
    ThreadFactory factory =
        task -> {
          // Only on threads of this class does Netty reuse objects and buffers without a lock.
          var thread =
              new FastThreadLocalThread(task, "keelson-client-" + number.incrementAndGet());
          thread.setDaemon(true);
          thread.setUncaughtExceptionHandler(bugs);
          return thread;
        };
    boolean epoll = Epoll.isAvailable();
    var io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    var group = new MultiThreadIoEventLoopGroup(threads, factory, io);
    group.forEach(loop -> loop.execute(() -> {})); // later, a thread might not start
    return new EventLoops(
        group, epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class, bugs);
  }

  /** Shares a port with other listeners that ask for it. */
  ChannelOption<Boolean> reusePort() {
    return isEpoll()
        ? UnixChannelOption.SO_REUSEPORT
        : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT);
  }

  /** For sockets that are files. */
  Class<? extends ServerChannel> fileChannelType() {
    return isEpoll() ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class;
  }

  /** The address of a socket that is a file, as that type of channel takes it. */
  SocketAddress fileAddress(Path path) {
    return isEpoll() ? new DomainSocketAddress(path.toFile()) : UnixDomainSocketAddress.of(path);
  }

  private boolean isEpoll() {
    return channelType.equals(EpollServerSocketChannel.class);
  }

  /** Does something again and again, on one of the threads. */
  void repeat(long millis, Runnable task) {
    Runnable loudly = () -> runLoudly(task);
    var unused = group.scheduleWithFixedDelay(loudly, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Netty would end the repetition without a word. */
  @SuppressWarnings("IllegalCatch") // thrown on
  private void runLoudly(Runnable task) {
    try {
      task.run();
    } catch (Throwable bug) {
      bugs.uncaughtException(Thread.currentThread(), bug);
      throw bug;
    }
  }

  @Override
  public void close() {
    var unused = group.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    // The group's own future needs another thread, which might not start.
    group.forEach(loop -> loop.terminationFuture().awaitUninterruptibly());
  }
}
