package dev.keelson.server.health;

import dev.keelson.raft.RaftStatus;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/**
 * Detects a WAL, a store or a commit index that does not advance. It counts ticks, so that a pause
 * of the whole process is not held against the member. Owned by the replica thread.
 */
final class ProgressMeter {
  /** Bounds the samples. A longer lag is still measured, but may be overstated while it shrinks. */
  private static final int MAX_SAMPLES = 1_024;

  // In election timeouts.
  private static final int APPLY_STALL = 10;
  private static final int COMMIT_STALL = 2;
  private static final int STALL_AT_START = 2;

  private final HealthPolicy policy;

  /** Commit indexes that are not applied yet, with the time at which each was first seen. */
  private final ArrayDeque<Sample> unapplied = new ArrayDeque<>();

  private final long[] recentLags;
  private int slot;

  // Milliseconds of ticks.
  private long now;
  private long walMovedAt;
  private long walStalledUntil;
  private long applyLoopMovedAt;
  private long storeMovedAt;
  private long appliedAt;
  private long committedAt;
  private long leaderReachedAt;

  private long walMovedInTerm;
  private long durableIndex;
  private long appliedIndex;
  private long commitIndex;
  private Stages stages = new Stages(0, 0, 0, 0, 0);
  private boolean isWaiting;
  private boolean isInLongCommand;
  private boolean knewCommit;
  private boolean hasStarted;

  private record Sample(long index, long at) {}

  ProgressMeter(HealthPolicy policy) {
    this.policy = policy;
    this.recentLags = new long[(int) (policy.timeoutMillis() / policy.tickMillis())];
  }

  /** Takes the next sample. */
  Progress tick(RaftStatus status, Stages current, Peers peers, boolean reachesLeader) {
    long peerCommit = peers.commitIndex();
    now += policy.tickMillis();
    if (status.durableIndex() != durableIndex || status.durableIndex() == status.lastIndex()) {
      durableIndex = status.durableIndex();
      walMovedAt = now;
      walMovedInTerm = status.term();
    }
    if (!status.isLeader()
        || status.commitIndex() != commitIndex
        || status.commitIndex() == status.lastIndex()
        // A narrow link makes a large entry slow, and another leader would not help.
        || peers.isAnyReceiving()) {
      commitIndex = status.commitIndex();
      committedAt = now;
    }
    leaderReachedAt = reachesLeader ? now : leaderReachedAt;
    boolean isOneCommand = sampleStore(status, current, Math.max(status.commitIndex(), peerCommit));
    long wal = now - walMovedAt;
    long apply = unapplied.isEmpty() ? 0 : now - unapplied.getFirst().at;
    // Every member runs a long command, so it is no reason to leave. But peers must know of it.
    long lag = isOneCommand ? recentLags[slot] + policy.tickMillis() : Math.max(wal, apply);
    slot = (slot + 1) % recentLags.length;
    recentLags[slot] = lag;
    boolean isWalStalled = Math.max(wal, current.walBusyMillis()) > policy.timeoutMillis();
    walStalledUntil = isWalStalled ? now + policy.timeoutMillis() : walStalledUntil;
    boolean isApplyStalled =
        isWaiting && now - applyLoopMovedAt > APPLY_STALL * policy.electionMillis();
    isInLongCommand &= !isApplyStalled;
    // A member that has just started is behind. That is no reason to leave, unless it is stuck.
    hasStarted |=
        (knewCommit && apply == 0)
            || Math.max(wal, now - storeMovedAt) > STALL_AT_START * policy.timeoutMillis();
    knewCommit = status.hasLeader() && peerCommit >= 0;
    return new Progress(
        wal,
        apply,
        Arrays.stream(recentLags).max().orElse(0),
        now - appliedAt,
        now - leaderReachedAt,
        now - committedAt,
        isWalStalled,
        isApplyStalled,
        status.term() != walMovedInTerm,
        hasStarted);
  }

  /** Returns whether the store has spent the whole tick on one command. */
  private boolean sampleStore(RaftStatus status, Stages current, long committed) {
    boolean hasStepped = current.applySteps() != stages.applySteps();
    boolean isOneCommand = hasStepped && current.runningIndex() == stages.runningIndex();
    boolean hasApplied = status.appliedIndex() != appliedIndex;
    stages = current;
    appliedIndex = status.appliedIndex();
    appliedAt = hasApplied ? now : appliedAt;
    isWaiting = !hasApplied && appliedIndex < current.handedIndex();
    isInLongCommand = isWaiting && (isInLongCommand || hasStepped);
    applyLoopMovedAt = hasStepped || !isWaiting ? now : applyLoopMovedAt;
    if (hasStepped || hasApplied || appliedIndex >= status.commitIndex()) {
      storeMovedAt = now;
    }
    while (!unapplied.isEmpty() && (isOneCommand || unapplied.getFirst().index <= appliedIndex)) {
      unapplied.removeFirst();
    }
    long sampled = unapplied.isEmpty() ? appliedIndex : unapplied.getLast().index;
    if (committed > sampled && unapplied.size() < MAX_SAMPLES) {
      unapplied.addLast(new Sample(committed, now));
    }
    return isOneCommand;
  }

  /** The conditions that the last sample shows. */
  Set<Condition> conditions(Progress progress) {
    long timeout = policy.timeoutMillis();
    var found = EnumSet.noneOf(Condition.class);
    if (progress.leaderless() > timeout) {
      found.add(Condition.NO_LEADER);
    }
    if (progress.apply() > timeout) {
      found.add(Condition.STORE_BEHIND);
    }
    if (unapplied.stream().anyMatch(one -> one.index > durableIndex && now - one.at > timeout)) {
      found.add(Condition.LOG_BEHIND);
    }
    if (progress.uncommitted() > COMMIT_STALL * timeout) {
      found.add(Condition.CANNOT_COMMIT);
    }
    if (now < walStalledUntil) {
      found.add(Condition.WAL_STALLED);
    }
    return found;
  }

  /** Whether the apply loop has entries, and applied none between the last two ticks. */
  boolean isWaiting() {
    return isWaiting;
  }

  /** Whether they wait for a long command that makes progress. */
  boolean isInLongCommand() {
    return isInLongCommand;
  }
}
