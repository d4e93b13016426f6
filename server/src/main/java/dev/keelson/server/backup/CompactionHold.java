package dev.keelson.server.backup;

import dev.keelson.machine.time.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Delays the removal of compacted versions until the backup location has their changes. The delay
 * is limited, because a broken location must not fill the member's disk. Thread-safe.
 */
final class CompactionHold {
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Clock clock;

  /** Nothing counts as saved until the location has been read. */
  private long saved = -1;

  private long requested = -1;
  private boolean behind;
  private long behindSinceNanos;

  CompactionHold(Clock clock) {
    this.clock = clock;
  }

  /** Notes a compaction; returns whether it is a new one. */
  synchronized boolean request(long compactRevision) {
    boolean isNew = compactRevision > requested;
    requested = Math.max(requested, compactRevision);
    return isNew;
  }

  /** Whether the versions that a compaction has given up may be removed now. */
  synchronized boolean allows(long compactRevision) {
    if (compactRevision <= saved) {
      return true;
    }
    fallBehind();
    return hasExpired();
  }

  /** Starts the time limit, unless it is running already. */
  synchronized void fallBehind() {
    if (!behind) {
      behind = true;
      behindSinceNanos = clock.nanoTime();
    }
  }

  /** The location has all changes up to this revision, or needs none of them. */
  synchronized void saved(long revision) {
    saved = revision;
    behind &= revision < requested;
  }

  /** Whether the location lacks changes that a compaction has given up. */
  synchronized boolean isUnsaved() {
    return requested > saved;
  }

  /** Whether a compaction is being delayed. */
  synchronized boolean isWaiting() {
    return isUnsaved() && !hasExpired();
  }

  private boolean hasExpired() {
    return behind && clock.nanoTime() - behindSinceNanos > LIMIT_NANOS;
  }
}
