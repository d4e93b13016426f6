package dev.keelson.server.health;

import dev.keelson.raft.RaftStatus;

/**
 * How a member reacts to low disk space (Q2). It suspends replication while the others can commit
 * without it. Otherwise it keeps replicating, and raises NOSPACE if it must.
 *
 * @param mayLeave whether it is about to suspend or has done so; it first sheds its leadership and
 *     its clients
 * @param sparedMillis for how long it has been low on disk space, and not needed
 * @param writingMillis for how long it has replicated with low disk space, less its suspensions
 */
public record Space(
    boolean isSuspended,
    boolean refusesWrites,
    boolean mayLeave,
    long sparedMillis,
    long writingMillis) {
  static final Space ENOUGH = new Space(false, false, false, 0, 0);

  /** Members that share a disk have all checked it and been pinged by then, plus two ticks. */
  private static final long LEAVE_AFTER_MILLIS = 2_300;

  /** Its clients move, and their writes finish. */
  private static final long DRAIN_MILLIS = 500;

  /** Peers that restart or elect a leader are back by then. */
  private static final long REFUSE_AFTER_MILLIS = 10_000;

  Space next(HealthPolicy policy, Facts own, Peers peers, RaftStatus status) {
    if (!own.has(Condition.DISK_LOW)) {
      return ENOUGH;
    }
    long tick = policy.tickMillis();
    boolean isSpared = peers.canCommitWithoutSelf();
    long leaveAt = LEAVE_AFTER_MILLIS + 2 * tick;
    // A leader starts to drain after its transfer.
    long before = status.isLeader() ? Math.min(sparedMillis, leaveAt) : sparedMillis;
    long spared = isSpared ? before + tick : 0;
    // A suspended member could not disarm its alarm.
    boolean leaves = spared > leaveAt && !own.hasSpaceAlarm();
    if (spared > leaveAt + DRAIN_MILLIS && !status.isLeader()) {
      return new Space(leaves, false, leaves, spared, Math.max(0, writingMillis - tick));
    }
    long writing = Math.min(writingMillis, REFUSE_AFTER_MILLIS) + tick;
    boolean isMajorityLow =
        !peers.isQuorum(id -> id != status.id() && !peers.has(id, Condition.DISK_LOW));
    boolean refuses =
        (!isSpared && (refusesWrites || isMajorityLow))
            || (own.isDiskCritical() && writing > REFUSE_AFTER_MILLIS);
    return new Space(false, refuses, leaves, spared, writing);
  }
}
