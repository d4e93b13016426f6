package dev.keelson.server.replication.replica;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that entries are committed and none of them is applied any more. Counts ticks, so that a
 * pause of the whole process is not held against the applier. Owned by the replica thread.
 */
final class ApplyStall {
  private static final Logger log = LoggerFactory.getLogger(ApplyStall.class);

  private final int patienceTicks;
  private long appliedIndex;
  private long seenSteps;
  private boolean waiting;
  private boolean inLongCommand;
  private int ticks;
  private boolean said;

  /**
   * For one applier.
   *
   * @param patienceTicks without progress
   */
  ApplyStall(int patienceTicks) {
    this.patienceTicks = patienceTicks;
  }

  /**
   * Called at each tick: whether it has made no progress for too long. Says so once each time.
   *
   * @param handedOver index of the last entry that it was given
   * @param applied index of the last entry that it has applied
   * @param steps see {@link StateMachine#steps}
   */
  boolean isStalled(long handedOver, long applied, long steps) {
    boolean stepped = steps != seenSteps;
    seenSteps = steps;
    waiting = applied < handedOver && applied == appliedIndex;
    inLongCommand = waiting && (inLongCommand || stepped);
    if (!waiting || stepped) {
      if (said) {
        log.warn("apply loop resumed index={}", applied);
      }
      appliedIndex = applied;
      ticks = 0;
      said = false;
      return false;
    }
    ticks = Math.min(ticks + 1, patienceTicks + 1);
    boolean stalled = ticks > patienceTicks;
    if (stalled && !said) {
      said = true;
      log.error(
          "apply loop is stalled applied={} committed={}: this member cannot be the leader",
          applied,
          handedOver);
    }
    inLongCommand &= !stalled;
    return stalled;
  }

  /** Whether entries wait, and none was applied between the last two ticks. */
  boolean isWaiting() {
    return waiting;
  }

  /** Whether they wait for a long command that makes progress. */
  boolean isInLongCommand() {
    return inLongCommand;
  }
}
