package dev.keelson.server.health;

import dev.keelson.api.peer.Ping.Pace;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.config.HeapShare;
import java.util.Optional;

/**
 * Whether a member sends its clients to the others. It does so only while their calls would wait
 * (ADR 29).
 *
 * @param reason why it has fallen behind and sheds; empty if it does not
 * @param millis for how long it has done so
 * @param keepsUp whether its own calls would not wait
 * @param isCutOff whether it sheds because it cannot reach a leader that the others may have, or is
 *     about to suspend replication
 */
public record Shedding(Optional<String> reason, long millis, boolean keepsUp, boolean isCutOff) {
  static final Shedding NONE = new Shedding(Optional.empty(), 0, true, false);

  // Half of the lead that a store may have over its WAL. Clients move before the rest is used up.
  static final long LEAD_BYTES = HeapShare.ofThisProcess().of(RaftConfig.MAX_INFLIGHT_BYTES) / 2;
  private static final long LEAD_ENTRIES = RaftConfig.MAX_INFLIGHT_APPENDS / 2;

  // In election timeouts.
  static final int LEADER_WITHOUT_WAL = 5;
  private static final int BUSY = 2;
  private static final int CUT_OFF = 2;

  Shedding next(HealthPolicy policy, Facts own, Peers peers, RaftStatus status, Space space) {
    if (!policy.shedsClients()) {
      return NONE;
    }
    long timeout = policy.timeoutMillis();
    var progress = own.progress();
    // Between the step-down and the new term, the former leader knows no leader.
    boolean losesTerm = status.isLeader() || (reason.isPresent() && !status.hasLeader());
    boolean waitsForWal =
        (progress.wal() > timeout && needsWal(own, status))
            || (losesTerm && progress.wal() > LEADER_WITHOUT_WAL * timeout);
    boolean isWell = !waitsForWal && progress.apply() <= policy.toleratedMillis();
    boolean sheds =
        reason.isPresent()
            ? !isWell && peers.quorumReports(Long.MAX_VALUE, pace -> !pace.getLeaderless())
            : progress.hasStarted()
                && (waitsForWal || isBehind(progress, timeout))
                // An older report may be from before a stall that all members share.
                && peers.quorumReports(timeout / 2, pace -> keepsUp(pace, policy));
    return new Shedding(
        sheds ? Optional.of(describe(progress)) : Optional.empty(),
        sheds ? millis + policy.tickMillis() : 0,
        isWell,
        (space.mayLeave() && !status.isLeader()) || isCutOff(progress, peers, status, timeout));
  }

  static boolean keepsUp(Pace pace, HealthPolicy policy) {
    return !pace.getLeaderless() && pace.getLagMillis() <= policy.toleratedMillis();
  }

  /** The store stays current without its WAL, but only within one term and up to a limit. */
  private static boolean needsWal(Facts own, RaftStatus status) {
    return own.progress().hasUnsyncedTerm()
        || status.lastIndex() - status.durableIndex() > LEAD_ENTRIES
        || own.unsyncedBytes() > LEAD_BYTES;
  }

  /**
   * Overload makes one member fall behind first. Its waiting clients then reduce the load, so that
   * the others report that they keep up. A store that completes batches gets time to catch up, too.
   */
  private static boolean isBehind(Progress progress, long timeout) {
    return progress.apply() > (progress.sinceBatch() <= timeout ? BUSY : 1) * timeout;
  }

  /** A silent peer may be healthy. If that guess is wrong, the clients return. */
  private boolean isCutOff(Progress progress, Peers peers, RaftStatus status, long timeout) {
    // A member that waits to join has no election to wait for.
    long wait = status.configuration().contains(status.id()) ? CUT_OFF * timeout : 0;
    // A link that drops only large packets lets this member see its leader from time to time.
    boolean receivesNoEntries =
        status.appliedIndex() >= status.commitIndex()
            && progress.sinceBatch() > timeout
            && progress.apply() > (isCutOff ? 0 : CUT_OFF * timeout)
            && (isCutOff || !peers.isSending(status.leaderId()));
    return (progress.leaderless() > wait || receivesNoEntries)
        && peers.isQuorum(id -> id != status.id() && !peers.paceOf(id).getLeaderless());
  }

  static String describe(Progress progress) {
    return progress.wal() >= progress.apply()
        ? "its WAL has not been synced for " + progress.wal() + " ms"
        : "its store is " + progress.apply() + " ms behind the cluster";
  }
}
