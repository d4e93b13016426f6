package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Refusal;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs changes of the connection to a peer, each once; attempts that change nothing are not logged.
 */
final class LinkLog {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);

  private static final long SLOW_LOOKUP_MILLIS = 1_000;

  private final String self;
  private final String peer;
  private final Supplier<String> name;
  private final Clock clock;
  private boolean everConnected;
  private long lostAtNanos;
  private final Set<DialProblem> problems = ConcurrentHashMap.newKeySet();

  /** Direct attempts in a row that have failed while the peer was connected to this member. */
  private int unanswered;

  /** The trouble that was last spoken of; empty while there is none. */
  private String trouble = "";

  LinkLog(long self, long peer, Supplier<String> name, Clock clock) {
    this.name = name;
    this.self = Handshake.hex(self);
    this.peer = Handshake.hex(peer);
    this.clock = clock;
  }

  /** Thread-safe. */
  Set<DialProblem> problems() {
    return Set.copyOf(problems);
  }

  /**
   * An attempt has ended.
   *
   * @param caller the address from which the peer is connected to this member
   * @param isProbe whether a callback carries the messages
   */
  void dialled(Dial.Result result, long lookupMillis, Optional<String> caller, boolean isProbe) {
    if (begins(DialProblem.SLOW_LOOKUP, lookupMillis >= SLOW_LOOKUP_MILLIS)) {
      LOG.warn(
          "slow DNS lookup of a peer's host name member={} peer={} name={} took-ms={}",
          self,
          peer,
          name.get(),
          lookupMillis);
    }
    if (result instanceof Dial.Failed failed) {
      failed(failed, caller, isProbe);
      return;
    }
    unanswered = result instanceof Dial.Connected connected && connected.isCallback() ? 1 : 0;
    problems.remove(DialProblem.UNRESOLVED);
    if (unanswered == 0
        && problems.remove(DialProblem.BLOCKED)
        && result instanceof Dial.Connected) {
      LOG.info("peer answers at its URL again member={} peer={} name={}", self, peer, name.get());
    }
    if (result instanceof Dial.Refused(var refusal)) {
      refused(refusal);
    } else if (result instanceof Dial.Rejected(var refusal)) {
      rejected(refusal);
    } else if (result instanceof Dial.Connected connected && !isProbe) {
      connected(connected.connection().remote(), connected.welcome().getServerVersion());
    }
  }

  private void failed(Dial.Failed failed, Optional<String> caller, boolean isProbe) {
    var reason = failed.reason();
    boolean isUnresolved = reason.cause() == Cause.UNRESOLVED;
    if (begins(DialProblem.UNRESOLVED, isUnresolved)) {
      LOG.warn(
          "peer's host name does not resolve member={} peer={} name={} detail=\"{}\"",
          self,
          peer,
          name.get(),
          reason.detail());
    }
    // One failure may be a peer that is just stopping.
    boolean counts =
        caller.isPresent()
            && !isUnresolved
            && reason.cause() != Cause.NOT_SECURED
            && (isProbe || !failed.wasReached());
    unanswered = counts ? Math.min(unanswered + 1, 2) : 0;
    if (begins(DialProblem.BLOCKED, unanswered == 2)) {
      LOG.warn(
          "peer connects to this member but cannot be dialed member={} peer={} name={} remote={}"
              + " detail=\"{}\": {}",
          self,
          peer,
          name.get(),
          caller.orElseThrow(),
          reason.detail(),
          isProbe
              ? "using the peer's connections; check the firewall rules from this member to its"
                  + " peer port"
              : "check its peer URL, and the firewall rules from this member to it");
    }
    if (reason.cause() == Cause.BAD_FRAME) {
      notUnderstood(reason.detail());
    } else if (reason.cause() == Cause.NOT_SECURED) {
      notSecured(reason.detail());
    } else if (!isProbe && !isUnresolved) {
      notReached(failed.wasReached() ? reason.cause() + ": " + reason.detail() : reason.detail());
    }
  }

  private boolean begins(DialProblem problem, boolean isPresent) {
    if (!isPresent) {
      problems.remove(problem);
    }
    return isPresent && problems.add(problem);
  }

  /** A peer that does not connect either may simply be down. */
  void callerLeft() {
    unanswered = 0;
    problems.remove(DialProblem.BLOCKED);
  }

  private void connected(String remote, String version) {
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
  private void notReached(String detail) {
    if (trouble.isEmpty()) {
      trouble = "not reached";
      LOG.info("peer not reachable yet member={} peer={} detail=\"{}\"", self, peer, detail);
    }
  }

  private void refused(Refusal refusal) {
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
  private void rejected(Refusal refusal) {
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
  private void notUnderstood(String detail) {
    if (changes("not understood")) {
      LOG.warn("peer protocol error member={} peer={} detail=\"{}\"", self, peer, detail);
    }
  }

  /** There is no trust between us and the peer, or one of us has no TLS. */
  private void notSecured(String detail) {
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
