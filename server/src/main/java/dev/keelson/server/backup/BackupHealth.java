package dev.keelson.server.backup;

import dev.keelson.machine.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks whether backups work. Values are computed when they are read, so they stay correct while
 * the backup thread is blocked. Thread-safe.
 */
final class BackupHealth {
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final LongSupplier epochSeconds;
  private long failures;
  private long failingSince;
  private boolean working;
  private long progressNanos;
  private long savedRevision = -1;
  private long savedNanos;

  BackupHealth(Clock clock, LongSupplier epochSeconds) {
    this.clock = clock;
    this.epochSeconds = epochSeconds;
    this.savedNanos = clock.nanoTime();
  }

  /** The backup thread is at work and has just made progress. */
  synchronized void progress() {
    working = true;
    progressNanos = clock.nanoTime();
  }

  synchronized void idle() {
    working = false;
  }

  synchronized boolean isWorking() {
    return working;
  }

  synchronized boolean isStalled() {
    return isBlockedFor(STALL_NANOS);
  }

  synchronized boolean isBlockedFor(long nanos) {
    return working && clock.nanoTime() - progressNanos > nanos;
  }

  /** Counts a failure that lasts until {@link #recovered}. */
  synchronized void failed() {
    failures++;
    failingSince = failingSince();
    if (failingSince == 0) {
      failingSince = epochSeconds.getAsLong();
    }
  }

  /** Counts a failure that does not prevent further backups. */
  synchronized void failedOnce() {
    failures++;
  }

  /** Returns whether backups were failing. */
  synchronized boolean recovered() {
    boolean wasFailing = failingSince != 0;
    failingSince = 0;
    return wasFailing;
  }

  synchronized long failures() {
    return failures;
  }

  /** Epoch seconds; 0 while backups work. */
  synchronized long failingSince() {
    if (failingSince != 0 || !isStalled()) {
      return failingSince;
    }
    long stalledNanos = clock.nanoTime() - progressNanos;
    return epochSeconds.getAsLong() - TimeUnit.NANOSECONDS.toSeconds(stalledNanos);
  }

  /** Nothing up to this revision remains for this member to save. */
  synchronized void saved(long revision) {
    savedRevision = revision;
    savedNanos = clock.nanoTime();
  }

  /** The time since changes were last saved; 0 if a store at this revision has no newer ones. */
  synchronized double savedAgeSeconds(long storeRevision) {
    return storeRevision <= savedRevision ? 0 : (clock.nanoTime() - savedNanos) / SECOND_NANOS;
  }
}
