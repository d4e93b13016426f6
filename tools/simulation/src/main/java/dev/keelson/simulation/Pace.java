package dev.keelson.simulation;

/**
 * How fast a member's workers are scheduled and its disk syncs, in nanoseconds; drawn for each run,
 * changed by faults.
 */
final class Pace {
  private static final String LOG = "keelson-wal";

  /** Shorter than the time for recovery, so that no sync outlasts it. */
  private static final long LONGEST_SYNC_NANOS = 10_000_000_000L;

  private final Chance chance;
  private final Settings.Speeds speeds;
  private long diskFactor = 1;
  private long extraSyncNanos;

  Pace(Chance chance, Settings.Speeds speeds) {
    this.chance = chance;
    this.speeds = speeds;
  }

  /** Multiplies the duration of syncs and flushes from now on. */
  void slowDisk(long factor) {
    diskFactor = factor;
  }

  /** Adds this time to each sync from now on. */
  void delaySyncs(long nanos) {
    extraSyncNanos = nanos;
  }

  /** Time from a worker's wake-up to the end of its run. */
  long beforeRound(String worker) {
    if (worker.equals(LOG)) {
      return extraSyncNanos
          + Math.min(LONGEST_SYNC_NANOS, chance.delay(speeds.syncNanos()) * diskFactor);
    }
    return 1_000 + chance.delay(speeds.threadNanos());
  }

  /** Time of one step of a call on its connection's thread. */
  long beforeCall() {
    return 1_000 + chance.delay(speeds.threadNanos());
  }
}
