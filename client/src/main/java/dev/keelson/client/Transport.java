package dev.keelson.client;

import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Provides the connections and the I/O thread of a client. All client state is confined to that
 * thread. Each client has its own transport and closes it.
 *
 * <p>The default transport uses Netty and supports any number of concurrent calls. {@link
 * dev.keelson.client.socket.SocketTransport} starts faster.
 */
public interface Transport extends AutoCloseable {
  /**
   * Returns the event loop: a single-threaded executor that also runs the listeners of all calls.
   */
  ScheduledExecutorService loop();

  /** Returns whether the current thread is the event loop's thread. */
  boolean isLoop();

  /**
   * Returns a new channel to a member. The channel connects on first use, and reconnects after a
   * failure.
   *
   * @param authority the address as {@code host:port}, with an IPv6 address in brackets
   */
  ManagedChannel connect(String authority, KeepAlive keepAlive);

  /**
   * Returns a new channel that tries the addresses of the host name from the given one onwards. The
   * client calls this method on the event loop to replace a bad connection, so it must not block.
   * The default implementation ignores the index.
   *
   * @param firstAddress an index into the addresses, modulo their number
   */
  default ManagedChannel connect(String authority, KeepAlive keepAlive, int firstAddress) {
    return connect(authority, keepAlive);
  }

  /**
   * Stops the event loop after its pending tasks have run. Waits for the loop to stop, unless it is
   * called on the loop. The built-in transports return normally after a timeout. An interrupt ends
   * the wait of {@code SocketTransport}, but not that of the default transport.
   */
  @Override
  void close();

  /**
   * The keepalive settings for connections that are in use.
   *
   * @param silence the idle time after which a ping is sent
   * @param timeout how long to wait for the response before closing the connection
   */
  record KeepAlive(Duration silence, Duration timeout) {}
}
