package dev.keelson.server.backup;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Decides when the next full backup is due. Used by one thread. */
final class BackupSchedule {
  /** Also the time between the first two repairs. */
  static final long RETRY_SECONDS = 60;

  private final long intervalSeconds;
  private final BackupSource source;

  /** Taken from the newest backup's time once, so that a step of the clock does not change it. */
  private OptionalLong dueNanos = OptionalLong.empty();

  /** When a full backup is retried; 0 unless the last attempt failed. */
  private long retryEpochSeconds;

  private long nextRepairNanos;

  BackupSchedule(long intervalSeconds, BackupSource source) {
    this.intervalSeconds = intervalSeconds;
    this.source = source;
    this.nextRepairNanos = source.clock().nanoTime();
  }

  /** Another member may have written a backup. */
  void reset() {
    dueNanos = OptionalLong.empty();
  }

  /** The time until the regular backup that follows these. */
  long nanosUntilDue(List<BackupFile> backups) {
    long now = source.epochSeconds().getAsLong();
    long nanos = source.clock().nanoTime();
    if (backups.isEmpty() || dueNanos.isEmpty()) {
      long last =
          backups.stream()
              .map(BackupFile::epochSeconds)
              .filter(time -> time <= now + ChangeStream.SKEW_SECONDS)
              .reduce(0L, Math::max);
      dueNanos =
          OptionalLong.of(
              nanos + TimeUnit.SECONDS.toNanos(Math.max(0, last + intervalSeconds - now)));
    }
    return dueNanos.getAsLong() - nanos;
  }

  boolean mayStart(boolean isRepair) {
    long untilRetry = retryEpochSeconds - source.epochSeconds().getAsLong();
    return (untilRetry <= 0 || untilRetry > RETRY_SECONDS)
        && (!isRepair || source.clock().nanoTime() - nextRepairNanos >= 0);
  }

  /** Repairs that do not help, as when reads are denied, slow down to the regular interval. */
  void written(long begunNanos, int repairsInARow) {
    dueNanos = OptionalLong.of(begunNanos + TimeUnit.SECONDS.toNanos(intervalSeconds));
    if (repairsInARow > 0) {
      long seconds =
          Math.min(RETRY_SECONDS << Math.min(repairsInARow - 1, Integer.SIZE), intervalSeconds);
      nextRepairNanos = source.clock().nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }
    cancelRetry();
  }

  void retryAfter(long seconds) {
    retryEpochSeconds = source.epochSeconds().getAsLong() + seconds;
  }

  void cancelRetry() {
    retryEpochSeconds = 0;
  }

  boolean isRetrying() {
    return retryEpochSeconds != 0;
  }
}
