package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Refusal;
import dev.keelson.machine.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs changes of the connection to a peer, each once; attempts that change nothing are not logged.
 */
final class LinkLog {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);

  private final String self;
  private final String peer;
  private final Supplier<String> name;
  private final Clock clock;
  private boolean everConnected;
  private long lostAtNanos;

  /** The trouble that was last spoken of; empty while there is none. */
  private String trouble = "";

  LinkLog(long self, long peer, Supplier<String> name, Clock clock) {
    this.name = name;
    this.self = Handshake.hex(self);
    this.peer = Handshake.hex(peer);
    this.clock = clock;
  }

  void connected(String remote, String version) {
    if (everConnected) {
      long downMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - lostAtNanos);
      LOG.info(
          "peer reconnected member={} peer={} remote={} version={} down-ms={}",
          self,
          peer,
          remote,
          version,
          downMillis);
    } else {
      LOG.info(
          "peer connected member={} peer={} remote={} version={}", self, peer, remote, version);
    }
    everConnected = true;
    trouble = "";
  }

  void lost(DisconnectReason reason) {
    lostAtNanos = clock.nanoTime();
    trouble = "lost";
    LOG.warn(
        "peer disconnected member={} peer={} reason={} detail=\"{}\" name={}",
        self,
        peer,
        reason.cause(),
        reason.detail(),
        name.get());
  }

  /** Also called while a lost peer stays away: then it was logged before. */
  void notReached(String detail) {
    if (trouble.isEmpty()) {
      trouble = "not reached";
      LOG.info("peer not reachable yet member={} peer={} detail=\"{}\"", self, peer, detail);
    }
  }

  void refused(Refusal refusal) {
    String reason = Handshake.nameOf(refusal.getReason());
    if (changes(reason)) {
      LOG.warn(
          "connection rejected by peer member={} peer={} name={} reason={} detail=\"{}\"",
          self,
          peer,
          name.get(),
          reason,
          refusal.getDetail());
    }
  }

  /** This member does not accept the process that answers at the peer's address. */
  void rejected(Refusal refusal) {
    String reason = Handshake.nameOf(refusal.getReason());
    if (changes("rejected " + reason)) {
      LOG.warn(
          "rejected the peer's handshake member={} peer={} name={} reason={} detail=\"{}\"",
          self,
          peer,
          name.get(),
          reason,
          refusal.getDetail());
    }
  }

  /** The peer did not come as far as a refusal. */
  void notUnderstood(String detail) {
    if (changes("not understood")) {
      LOG.warn("peer protocol error member={} peer={} detail=\"{}\"", self, peer, detail);
    }
  }

  /** There is no trust between us and the peer, or one of us has no TLS. */
  void notSecured(String detail) {
    if (changes("not secured: " + detail)) {
      LOG.warn(
          "failed to establish TLS with peer member={} peer={} detail=\"{}\"", self, peer, detail);
    }
  }

  private boolean changes(String reason) {
    boolean changed = !trouble.equals(reason);
    trouble = reason;
    return changed;
  }
}
