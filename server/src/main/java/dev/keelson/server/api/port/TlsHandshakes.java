package dev.keelson.server.api.port;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.http.ClientSecurity;
import dev.keelson.server.support.log.LogLimiter;
import dev.keelson.tls.CommonName;
import dev.keelson.tls.HandshakeFailure;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS handshakes of a client port that are under way. Whoever can reach the port can begin one,
 * so that both their time and their number are bounded. Thread-safe.
 */
final class TlsHandshakes {
  private static final Logger log = LoggerFactory.getLogger(TlsHandshakes.class);

  /** An API server that starts opens several hundred connections at once. */
  static final int MAX_UNFINISHED = 1_024;

  private final PortSecurity security;
  private final long timeoutMillis;
  private final LogLimiter limiter;

  /** The oldest first; guarded by itself. */
  private final SequencedSet<Channel> unfinished = new LinkedHashSet<>();

  TlsHandshakes(PortSecurity security, long timeoutMillis, Clock clock) {
    this.security = security;
    this.timeoutMillis = timeoutMillis;
    this.limiter = new LogLimiter(clock);
  }

  /** Makes a connection's first handler, which gives its place to the next after the handshake. */
  ChannelHandler before(ChannelHandler next) {
    return new TlsHandshake(this, next);
  }

  /** One too many ends the oldest: a client that goes on is never that one for long. */
  SslHandler begin(Channel channel) {
    var oldest = Optional.<Channel>empty();
    synchronized (unfinished) {
      unfinished.add(channel);
      if (unfinished.size() > MAX_UNFINISHED) {
        oldest = Optional.of(unfinished.removeFirst());
      }
    }
    oldest.ifPresent(this::giveUp);
    var context = security.contexts().get();
    var handler =
        channel.remoteAddress() instanceof InetSocketAddress client
            ? context.newHandler(
                channel.alloc(), client.getAddress().getHostAddress(), client.getPort())
            : context.newHandler(channel.alloc());
    handler.setHandshakeTimeoutMillis(timeoutMillis);
    return handler;
  }

  private void giveUp(Channel channel) {
    limiter
        .admit("too many")
        .ifPresent(
            suppressed ->
                log.warn(
                    "closed the oldest pending TLS handshake because more than {} are in progress"
                        + " remote={} suppressed={}",
                    MAX_UNFINISHED,
                    channel.remoteAddress(),
                    suppressed));
    var unused = channel.close();
  }

  void ended(Channel channel) {
    synchronized (unfinished) {
      unfinished.remove(channel);
    }
  }

  /** What is known of the client now. */
  ClientSecurity clientOf(SSLSession session) {
    return new ClientSecurity(
        true, security.certificateUsers() ? userOf(session) : Optional.empty());
  }

  private static Optional<String> userOf(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate leaf
          ? Optional.of(CommonName.of(leaf).orElse(""))
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty(); // it has none
    }
  }

  /**
   * Tells the operator (TL10), unless the client just went: as load balancers do, to see a port.
   */
  void failed(Channel channel, Throwable cause) {
    var root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    if (root instanceof ClosedChannelException) {
      return;
    }
    limiter
        .admit(root.getClass().getName())
        .ifPresent(
            suppressed ->
                log.warn(
                    "TLS handshake with a client failed remote={} reason=\"{}\" suppressed={}",
                    channel.remoteAddress(),
                    HandshakeFailure.reason(cause),
                    suppressed));
  }
}
