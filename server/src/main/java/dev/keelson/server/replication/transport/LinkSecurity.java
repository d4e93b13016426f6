package dev.keelson.server.replication.transport;

import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.server.support.log.LogLimiter;
import dev.keelson.tls.HandshakeFailure;
import dev.keelson.tls.TlsContexts;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What stands between the socket and the frames: nothing, or TLS. Belongs to the event loop.
 * Certificates are verified on threads of their own ("keelson-peer-tls"), since that may ask the
 * name service.
 */
final class LinkSecurity implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);
  private static final long HANDSHAKE_MILLIS = 5_000;

  /**
   * Handshakes that others have begun; past it the oldest is given up, as the likeliest to hang.
   */
  static final int MAX_HANDSHAKES = 64;

  private static final int THREADS = 2;
  private static final int IDLE_SECONDS = 10;

  private final String self;
  private final Optional<TlsContexts> tls;
  private final LogLimiter limiter;
  private final ThreadPoolExecutor verifiers;

  /** Connections of others whose handshake is not done, the oldest first. */
  private final Set<Channel> strangers = new LinkedHashSet<>();

  /**
   * Security for one transport.
   *
   * @param tls empty if only plain connections are possible
   */
  LinkSecurity(long self, Optional<TlsContexts> tls, LogLimiter limiter) {
    this.self = Handshake.hex(self);
    this.tls = tls;
    this.limiter = limiter;
    this.verifiers =
        new ThreadPool(
            THREADS,
            THREADS,
            Duration.ofSeconds(IDLE_SECONDS),
            new ArrayBlockingQueue<>(2 * MAX_HANDSHAKES),
            task -> Thread.ofPlatform().daemon().name("keelson-peer-tls").unstarted(task));
    verifiers.allowCoreThreadTimeOut(true);
  }

  /** Secures a connection that another process dialled, before our handlers are added. */
  void accepted(Channel channel) {
    var context =
        tls.orElseThrow(() -> new IllegalStateException("peer TLS is not configured")).listening();
    var remote =
        channel.remoteAddress() instanceof InetSocketAddress address
            ? address.getAddress().getHostAddress()
            : "127.0.0.1"; // a Unix socket
    strangers.add(channel);
    channel.closeFuture().addListener(unused -> strangers.remove(channel));
    channel
        .pipeline()
        .addLast(handler(context, channel, remote, 0))
        .addLast(
            new HandshakeGate(
                failure -> {
                  strangers.remove(channel);
                  failure.ifPresent(cause -> refused(channel, cause));
                }));
    if (strangers.size() > MAX_HANDSHAKES) {
      var oldest = strangers.iterator().next();
      strangers.remove(oldest);
      var unused = oldest.close();
    }
  }

  private void refused(Channel channel, Throwable cause) {
    limiter
        .admit("handshake")
        .ifPresent(
            suppressed ->
                LOG.warn(
                    "peer handshake failed member={} remote={} detail=\"{}\" suppressed={}",
                    self,
                    channel.remoteAddress(),
                    HandshakeFailure.reason(cause),
                    suppressed));
  }

  /** Why this URL cannot be dialled at all. */
  Optional<String> obstacle(PeerUrl url) {
    return url.isSecure() && tls.isEmpty()
        ? Optional.of(
            "the peer URL uses https, but no peer certificate or CA certificate is configured")
        : Optional.empty();
  }

  /**
   * Secures a connection of our own, if its URL asks for it, before our handlers are added.
   *
   * @param failed is told why the handshake failed; the handlers behind it know nothing of the
   *     connection then
   */
  void dialled(Channel channel, PeerUrl url, Consumer<DisconnectReason> failed) {
    if (url.isSecure()) {
      var context =
          tls.orElseThrow(() -> new IllegalStateException("peer TLS is not configured")).dialling();
      channel
          .pipeline()
          .addLast(handler(context, channel, url.serverName(), url.port()))
          .addLast(
              new HandshakeGate(
                  failure ->
                      failure.ifPresent(
                          cause ->
                              failed.accept(
                                  new DisconnectReason(
                                      Cause.NOT_SECURED, HandshakeFailure.reason(cause))))));
    }
  }

  private SslHandler handler(SslContext context, Channel channel, String host, int port) {
    Executor executor = verifiers;
    var handler = context.newHandler(channel.alloc(), host, port, executor);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
    return handler;
  }

  @Override
  public void close() {
    verifiers.shutdown();
  }
}
