package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.RangePages;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Compares all keys of both clusters again and again. Each page is read at the target's current
 * revision, so a slow pass survives compactions. Used by one thread.
 */
final class RollingComparison {
  /** With the size of a page, these limit the load on the source. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int PAUSE_PER_PAGE_TIME = 20;

  private final Cluster source;
  private final Cluster target;
  private final Timing timing;
  private final Duration interval;

  private RangePages pages = new RangePages(KeySpan.prefixOrAll(ByteString.EMPTY));
  private long keys;
  private long dueNanos;
  private OptionalLong completedNanos = OptionalLong.empty();

  /**
   * @param interval between two passes; zero for no periodic passes
   */
  RollingComparison(Cluster source, Cluster target, Timing timing, Duration interval) {
    this.source = source;
    this.target = target;
    this.timing = timing;
    this.interval = interval;
    this.dueNanos = timing.nanos();
  }

  boolean isDue() {
    return !interval.isZero() && timing.nanos() - dueNanos >= 0;
  }

  /** Starts a new pass. */
  void restart() {
    pages = new RangePages(KeySpan.prefixOrAll(ByteString.EMPTY));
    keys = 0;
  }

  /** Compares the next page. Returns the number of keys if that completes a pass. */
  OptionalLong advance(long revision) throws InterruptedException, MigrationException {
    long start = timing.nanos();
    try {
      keys += new Comparison(source, target, revision).compare(pages);
    } catch (CallFailedException e) {
      if (!e.isCompacted()) { // otherwise the target lags behind a compaction
        pages.shrink();
        throw e;
      }
    } finally {
      long end = timing.nanos();
      dueNanos = end + Math.max(MIN_PAUSE_NANOS, (end - start) * PAUSE_PER_PAGE_TIME);
    }
    if (pages.hasNext()) {
      return OptionalLong.empty();
    }
    long compared = keys;
    restart();
    completedNanos = OptionalLong.of(timing.nanos());
    dueNanos += interval.toNanos();
    return OptionalLong.of(compared);
  }

  /** The keys of the current pass so far. */
  long keys() {
    return keys;
  }

  /** Empty until a pass is complete. */
  OptionalLong secondsSincePass() {
    return completedNanos.stream()
        .map(nanos -> TimeUnit.NANOSECONDS.toSeconds(timing.nanos() - nanos))
        .findAny();
  }
}
