package dev.keelson.server.replication.replica;

import dev.keelson.api.peer.Ping.Pace;
import dev.keelson.raft.Input;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.quorum.JointConfig;
import dev.keelson.raft.quorum.Vote;
import dev.keelson.raft.quorum.VoteResult;
import dev.keelson.server.replication.transport.PeerTransport;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this member sends its clients to the others, and when a leader with a slow disk
 * transfers its leadership (ADR 29). Both need a quorum of peers that have just reported that they
 * keep up. The replica thread ticks, and any thread reads the result.
 */
public final class Shedding {
  private static final Logger log = LoggerFactory.getLogger(Shedding.class);

  /** Shorter delays are ordinary, whatever the election timeout is. */
  private static final long MIN_PATIENCE_NANOS = 1_000_000_000;

  // In multiples of the patience, which is the election timeout.
  private static final int BUSY_PERIOD = 2;
  private static final int FIRST_STABLE_PERIOD = 3;
  private static final int LONGEST_STABLE_PERIOD = 60;
  private static final int SLOW_LEADER_PERIOD = 5;
  private static final int BETWEEN_TRANSFERS = 60;

  private static final long SLOW_WAL_MICROS = 50_000;
  private static final int SLOWER_THAN_PEERS = 4;

  private final boolean enabled;
  private final PeerTransport transport;
  private final long tickNanos;
  private final int patienceTicks;
  private final LagMeter lag;

  private volatile Optional<String> reason = Optional.empty();
  private volatile double lagSeconds;
  private boolean hasStarted;
  private boolean knewCommit;
  private long leaderlessTicks;
  private long stableTicks;
  private int stablePeriod = FIRST_STABLE_PERIOD;
  private long slowLeaderTicks;

  Shedding(ReplicaLimits limits, PeerTransport transport) {
    this.enabled = limits.shedsClients();
    this.transport = transport;
    this.tickNanos = limits.tickNanos();
    this.patienceTicks =
        (int) Math.max(limits.electionTicks(), Math.ceilDiv(MIN_PATIENCE_NANOS, tickNanos));
    this.lag = new LagMeter(patienceTicks);
  }

  /** Why this member sheds its clients; empty if it serves them. */
  public Optional<String> reason() {
    return reason;
  }

  /** For how long its WAL or its store has been behind. */
  public double lagSeconds() {
    return lagSeconds;
  }

  /** Returns what a leader must do to give up its leadership, if it must. */
  Optional<Input> tick(
      RaftStatus status, long applySteps, long runningIndex, long walLatencyNanos) {
    var known = paces(status, 3L * patienceTicks);
    long committed = status.commitIndex();
    for (var pace : known.values()) {
      committed = Math.max(committed, pace.getCommitIndex());
    }
    lag.tick(status, committed, applySteps, runningIndex);
    lagSeconds = lag.ticks() * tickNanos / 1e9;
    leaderlessTicks = status.hasLeader() ? 0 : leaderlessTicks + 1;
    // A member that has just started is behind. That is no reason to leave, unless it is stuck.
    hasStarted |= (knewCommit && lag.applyTicks() == 0) || lag.stalledTicks() > 2L * patienceTicks;
    knewCommit = status.hasLeader() && !known.isEmpty();
    var own =
        Pace.newBuilder()
            .setLagMillis(millis(lag.peakTicks()))
            .setWalLatencyMicros(TimeUnit.NANOSECONDS.toMicros(walLatencyNanos))
            .setCommitIndex(status.commitIndex())
            .setLeaderless(leaderlessTicks > patienceTicks)
            .build();
    transport.paceIs(own);
    if (!enabled || !hasStarted) {
      return Optional.empty();
    }
    decide(status, known);
    if (status.isLeader() && reason.isPresent() && lag.ticks() > patienceTicks) {
      return Optional.of(new Input.StepDown());
    }
    return fasterLeader(status, own, known).map(Input.TransferLeadership::new);
  }

  private void decide(RaftStatus status, Map<Long, Pace> known) {
    boolean isLagging = millis(lag.ticks()) > toleratedMillis();
    stableTicks = isLagging ? 0 : stableTicks + 1;
    if (isLagging) {
      transport.askPaces();
    }
    if (reason.isEmpty()) {
      if (isBehind()) {
        // An older report may be from before a stall that all members share.
        if (isQuorum(status, paces(status, patienceTicks / 2), this::keepsUp)) {
          reason = Optional.of(describeLag());
          log.warn("shedding clients, because the other members keep up: {}", describeLag());
        }
      } else if (stableTicks > (long) LONGEST_STABLE_PERIOD * patienceTicks) {
        stablePeriod = FIRST_STABLE_PERIOD;
      }
    } else if (stableTicks >= (long) stablePeriod * patienceTicks) {
      stablePeriod = Math.min(2 * stablePeriod, LONGEST_STABLE_PERIOD);
      resume("this member keeps up");
    } else if (!isQuorum(
        status, known, isLagging ? pace -> !pace.getLeaderless() : this::keepsUp)) {
      resume("the other members do not form a healthy quorum");
    } else {
      reason = Optional.of(isLagging ? describeLag() : describeRecovery());
    }
  }

  /**
   * Overload makes one member fall behind first. Its waiting clients then reduce the load, so that
   * the others report that they keep up. A store that completes batches gets time to catch up, too.
   */
  private boolean isBehind() {
    boolean isBusy = lag.walTicks() <= patienceTicks && lag.ticksSinceBatch() <= patienceTicks;
    return lag.ticks() > (long) (isBusy ? BUSY_PERIOD : 1) * patienceTicks;
  }

  private void resume(String why) {
    reason = Optional.empty();
    stableTicks = 0;
    log.warn("serving clients again, because {}", why);
  }

  /** The peer that should lead, once this leader's disk has stayed much slower than a quorum's. */
  private Optional<Long> fasterLeader(RaftStatus status, Pace own, Map<Long, Pace> known) {
    long ownMicros = own.getWalLatencyMicros();
    Predicate<Pace> isFaster =
        pace ->
            keepsUp(pace)
                && pace.getWalLatencyMicros() > 0 // measured
                && pace.getWalLatencyMicros() * SLOWER_THAN_PEERS <= ownMicros;
    boolean isSlow =
        status.isLeader() && ownMicros >= SLOW_WAL_MICROS && isQuorum(status, known, isFaster);
    // The count is negative after a transfer. A few fast syncs do not restart it.
    slowLeaderTicks += isSlow || slowLeaderTicks < 0 ? 1 : -Long.signum(slowLeaderTicks);
    if (slowLeaderTicks < (long) SLOW_LEADER_PERIOD * patienceTicks) {
      return Optional.empty();
    }
    slowLeaderTicks = -(long) BETWEEN_TRANSFERS * patienceTicks;
    var fastest =
        known.entrySet().stream()
            .filter(peer -> isFaster.test(peer.getValue()))
            .min(Comparator.comparingLong(peer -> peer.getValue().getWalLatencyMicros()))
            .orElseThrow();
    log.warn(
        "transferring leadership to a member with a faster disk to={} wal_latency_ms={}"
            + " peer_wal_latency_ms={}",
        Long.toHexString(fastest.getKey()),
        ownMicros / 1e3,
        fastest.getValue().getWalLatencyMicros() / 1e3);
    return Optional.of(fastest.getKey());
  }

  /** The reports of the other voters that are at most so old. */
  private Map<Long, Pace> paces(RaftStatus status, long maxAgeTicks) {
    var paces = new TreeMap<Long, Pace>();
    var configuration = status.configuration();
    for (long peer : configuration.members()) {
      if (peer != status.id() && configuration.isVoter(peer)) {
        transport.paceOf(peer, maxAgeTicks * tickNanos).ifPresent(pace -> paces.put(peer, pace));
      }
    }
    return paces;
  }

  private static boolean isQuorum(RaftStatus status, Map<Long, Pace> paces, Predicate<Pace> fits) {
    var quorum = JointConfig.of(status.configuration());
    return !paces.isEmpty()
        && quorum.result(
                id -> paces.containsKey(id) && fits.test(paces.get(id)) ? Vote.YES : Vote.NO)
            == VoteResult.WON;
  }

  private boolean keepsUp(Pace pace) {
    return !pace.getLeaderless() && pace.getLagMillis() <= toleratedMillis();
  }

  private long toleratedMillis() {
    return millis(patienceTicks) / 4;
  }

  private long millis(long ticks) {
    return TimeUnit.NANOSECONDS.toMillis(ticks * tickNanos);
  }

  private String describeLag() {
    return lag.walTicks() >= lag.applyTicks()
        ? "its WAL has not been synced for " + millis(lag.walTicks()) + " ms"
        : "its store is " + millis(lag.applyTicks()) + " ms behind the cluster";
  }

  private String describeRecovery() {
    long left = millis((long) stablePeriod * patienceTicks - stableTicks);
    return "it keeps up again, and takes clients in " + Math.ceilDiv(left, 1_000) + " s";
  }
}
