package dev.keelson.client.socket;

import dev.keelson.api.net.HttpsProxy;
import dev.keelson.client.Transport;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A transport that uses blocking sockets and starts quickly, for short-lived programs. Use the
 * client's default transport for a service with many concurrent calls.
 */
public final class SocketTransport implements Transport {
  private static final long STOP_SECONDS = 10;

  private final Loop loop = new Loop();
  private final Duration connectTimeout;
  private final SecureSockets security;
  private final Map<String, Path> unixSockets;
  private final HttpsProxy proxy;
  private final Reach reach = new Reach();
  private volatile long clusterId;

  /**
   * Creates a transport without TLS.
   *
   * @param connectTimeout the timeout of each connection attempt
   */
  public SocketTransport(Duration connectTimeout) {
    this(connectTimeout, (connected, host, port) -> connected);
  }

  /**
   * Creates a transport with TLS.
   *
   * @param connectTimeout the timeout of each connection attempt and each handshake
   */
  public SocketTransport(Duration connectTimeout, SecureSockets security) {
    this(connectTimeout, security, Map.of());
  }

  /**
   * Creates a transport that reaches some endpoints through Unix domain sockets.
   *
   * @param connectTimeout the timeout of each TCP connection attempt and its handshake
   * @param unixSockets socket files by the {@code host:port} endpoints that stand for them. The
   *     host is only used to verify the server's certificate
   */
  public SocketTransport(
      Duration connectTimeout, SecureSockets security, Map<String, Path> unixSockets) {
    this(connectTimeout, security, unixSockets, HttpsProxy.NONE);
  }

  /**
   * Creates a transport that reaches some endpoints through an HTTP proxy.
   *
   * @param proxy for example {@code HttpsProxy.of(System.getenv())}
   */
  public SocketTransport(
      Duration connectTimeout,
      SecureSockets security,
      Map<String, Path> unixSockets,
      HttpsProxy proxy) {
    this.proxy = proxy;
    this.unixSockets = Map.copyOf(unixSockets);
    this.connectTimeout = connectTimeout;
    this.security = security;
  }

  @Override
  public ScheduledExecutorService loop() {
    return loop;
  }

  @Override
  public boolean isLoop() {
    return loop.isCurrent();
  }

  @Override
  public ManagedChannel connect(String authority, KeepAlive keepAlive) {
    return connect(authority, keepAlive, 0);
  }

  @Override
  public ManagedChannel connect(String authority, KeepAlive keepAlive, int firstAddress) {
    return new MemberChannel(
        loop,
        new Target(
            authority,
            firstAddress,
            unixSockets.get(authority),
            connectTimeout,
            keepAlive,
            security,
            proxy,
            reach),
        () -> clusterId);
  }

  /**
   * Makes members of any other cluster refuse all further calls. etcd and older versions of Keelson
   * ignore this setting.
   *
   * @param id the cluster ID from a response header, or 0 for any cluster
   */
  public void requireCluster(long id) {
    clusterId = id;
  }

  /**
   * Returns why the last connection attempt failed. The result is empty if no attempt has failed or
   * any member has responded.
   */
  public Optional<String> unreachable() {
    return reach.connected ? Optional.empty() : Optional.ofNullable(reach.trouble);
  }

  /**
   * Stops the event loop and waits up to ten seconds for it, unless called on the loop. Returns
   * normally on a timeout or an interrupt, and the interrupt status remains set.
   */
  @Override
  public void close() {
    loop.tryExecute(loop::shutdownNow);
    if (isLoop()) {
      return;
    }
    try {
      boolean unused = loop.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The address of a member, and the time limits of its connection.
   *
   * @param authority {@code host:port}
   * @param firstAddress the index of the host's address that is tried first
   */
  record Target(
      String authority,
      int firstAddress,
      @Nullable Path unixSocket,
      Duration connectTimeout,
      KeepAlive keepAlive,
      SecureSockets security,
      HttpsProxy proxy,
      Reach reach) {
    String host() {
      String host = authority.substring(0, authority.lastIndexOf(':'));
      return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    int port() {
      return Integer.parseInt(authority.substring(authority.lastIndexOf(':') + 1));
    }
  }

  /** Records whether any member was ever reached. Thread-safe. */
  static final class Reach {
    private volatile boolean connected;
    private volatile @Nullable String trouble;

    void connected() {
      connected = true;
    }

    void failed(String why) {
      trouble = why;
    }
  }
}
