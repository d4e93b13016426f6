package dev.keelson.server.replication.replica;

import dev.keelson.api.peer.Ping.Pace;
import dev.keelson.raft.Input;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.quorum.JointConfig;
import dev.keelson.raft.quorum.Vote;
import dev.keelson.raft.quorum.VoteResult;
import dev.keelson.server.config.HeapShare;
import dev.keelson.server.replication.transport.PeerTransport;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this member sends its clients to the others, and when a leader with a slow disk
 * transfers its leadership (ADR 29). A member sheds only while its calls would wait. The replica
 * thread ticks, and any thread reads the result.
 */
public final class Shedding {
  private static final Logger log = LoggerFactory.getLogger(Shedding.class);

  /** Shorter delays are ordinary, whatever the election timeout is. */
  private static final long MIN_PATIENCE_NANOS = 1_000_000_000;

  // In multiples of the patience, which is the election timeout.
  private static final int BUSY_PERIOD = 2;
  private static final int CUT_OFF_PERIOD = 2;
  private static final int SLOW_LEADER_PERIOD = 5;
  private static final int MAX_PERIOD_WITHOUT_WAL = SLOW_LEADER_PERIOD + 2;
  private static final int BETWEEN_TRANSFERS = 60;

  // Half of the lead that a store may have over its WAL. Clients move before the rest is used up.
  private static final long LEAD_ENTRIES = RaftConfig.MAX_INFLIGHT_APPENDS / 2;
  private static final long LEAD_BYTES =
      HeapShare.ofThisProcess().of(RaftConfig.MAX_INFLIGHT_BYTES) / 2;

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
  private boolean cutOff;
  private long slowLeaderTicks;
  private long sheddingTicks;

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

  boolean isCutOff() {
    return cutOff;
  }

  /** For how long its WAL or its store has been behind. */
  public double lagSeconds() {
    return lagSeconds;
  }

  /** Returns what a leader must do to give up its leadership, if it must. */
  Optional<Input> tick(
      RaftStatus status,
      long applySteps,
      long runningIndex,
      long walLatencyNanos,
      long unsyncedBytes) {
    var known = paces(status, 3L * patienceTicks);
    long committed = status.commitIndex();
    for (var pace : known.values()) {
      committed = Math.max(committed, pace.getCommitIndex());
    }
    lag.tick(status, committed, applySteps, runningIndex);
    lagSeconds = lag.ticks() * tickNanos / 1e9;
    boolean reachesLeader =
        status.isLeader()
            || (status.hasLeader() && transport.isConnected(status.leaderId(), Duration.ZERO));
    leaderlessTicks = reachesLeader ? 0 : leaderlessTicks + 1;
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
    decideCutOff(status, known);
    if (!enabled || !hasStarted) {
      return Optional.empty();
    }
    decide(status, known, unsyncedBytes);
    sheddingTicks = reason.isPresent() ? sheddingTicks + 1 : 0;
    if (status.isLeader() && reason.isPresent() && mustStepDown(unsyncedBytes)) {
      return Optional.of(new Input.StepDown());
    }
    return fasterLeader(status, own, known).map(Input.TransferLeadership::new);
  }

  /**
   * Whether the followers commit without this leader's WAL. A new term would then be worse than a
   * short stall, because this member could not serve until it has synced that term.
   */
  boolean canLeadWithoutWal(RaftStatus status) {
    return enabled
        && hasStarted
        && lag.walTicks() > 0
        && lag.walTicks() <= (long) MAX_PERIOD_WITHOUT_WAL * patienceTicks
        && isQuorum(
            status,
            paces(status, patienceTicks),
            pace -> !pace.getLeaderless() && pace.getLagMillis() <= millis(patienceTicks));
  }

  /** A leader that can still serve first lets the writes of its departing clients finish. */
  private boolean mustStepDown(long unsyncedBytes) {
    return millis(lag.applyTicks()) > toleratedMillis()
        || unsyncedBytes > LEAD_BYTES
        || sheddingTicks > patienceTicks;
  }

  /** A silent peer may be healthy. If that guess is wrong, the clients return. */
  private void decideCutOff(RaftStatus status, Map<Long, Pace> known) {
    // A member that waits to join has no election to wait for.
    long periods = status.configuration().members().contains(status.id()) ? CUT_OFF_PERIOD : 0;
    boolean now =
        enabled
            && (leaderlessTicks > periods * patienceTicks || receivesNoEntries(status))
            && isQuorum(
                status,
                id ->
                    id != status.id() && !(known.containsKey(id) && known.get(id).getLeaderless()));
    if (now != cutOff) {
      log.info(
          now
              ? "shedding clients, because this member cannot reach a leader"
              : "serving clients again");
    }
    cutOff = now;
  }

  /** A link that drops only large packets lets this member see its leader from time to time. */
  private boolean receivesNoEntries(RaftStatus status) {
    return status.appliedIndex() >= status.commitIndex()
        && lag.ticksSinceBatch() > patienceTicks
        && lag.applyTicks() > (cutOff ? 0 : (long) CUT_OFF_PERIOD * patienceTicks);
  }

  private void decide(RaftStatus status, Map<Long, Pace> known, long unsyncedBytes) {
    if (millis(lag.ticks()) > toleratedMillis()) {
      transport.askPaces();
    }
    // Between the step-down and the new term, the former leader knows no leader.
    boolean losesTerm = status.isLeader() || (reason.isPresent() && !status.hasLeader());
    boolean waitsForWal =
        waitsForWal(status, unsyncedBytes)
            || (losesTerm && lag.walTicks() > (long) SLOW_LEADER_PERIOD * patienceTicks);
    if (reason.isEmpty()) {
      if ((waitsForWal || isBehind()) && othersKeepUp(status)) {
        reason = Optional.of(describeLag());
        log.warn("shedding clients, because the other members keep up: {}", describeLag());
      }
    } else if (!waitsForWal && millis(lag.applyTicks()) <= toleratedMillis()) {
      resume("this member keeps up");
    } else if (!isQuorum(status, known, pace -> !pace.getLeaderless())) {
      resume("the other members do not form a healthy quorum");
    } else {
      reason = Optional.of(describeLag());
    }
  }

  /** An older report may be from before a stall that all members share. */
  private boolean othersKeepUp(RaftStatus status) {
    return isQuorum(status, paces(status, patienceTicks / 2), this::keepsUp);
  }

  /** The store stays current without its WAL, but only within one term and up to a limit. */
  private boolean waitsForWal(RaftStatus status, long unsyncedBytes) {
    long unsynced = status.lastIndex() - status.durableIndex();
    return lag.walTicks() > patienceTicks
        && (lag.hasUnsyncedTerm(status) || unsynced > LEAD_ENTRIES || unsyncedBytes > LEAD_BYTES);
  }

  /**
   * Overload makes one member fall behind first. Its waiting clients then reduce the load, so that
   * the others report that they keep up. A store that completes batches gets time to catch up, too.
   */
  private boolean isBehind() {
    boolean isBusy = lag.ticksSinceBatch() <= patienceTicks;
    return lag.applyTicks() > (long) (isBusy ? BUSY_PERIOD : 1) * patienceTicks;
  }

  private void resume(String why) {
    reason = Optional.empty();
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
    return !paces.isEmpty()
        && isQuorum(status, id -> paces.containsKey(id) && fits.test(paces.get(id)));
  }

  private static boolean isQuorum(RaftStatus status, LongPredicate counts) {
    var quorum = JointConfig.of(status.configuration());
    return quorum.result(id -> counts.test(id) ? Vote.YES : Vote.NO) == VoteResult.WON;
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
}
