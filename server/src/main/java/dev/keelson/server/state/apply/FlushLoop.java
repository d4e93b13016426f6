package dev.keelson.server.state.apply;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.support.measure.Distribution;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the entries that a crash would have to replay ("keelson-upkeep"). Flushes the store by
 * size and by age, then releases the log up to there. Also checks whether the store has failed in
 * the background.
 */
public final class FlushLoop implements AutoCloseable {
  public static final String WORKER = "keelson-upkeep";
  private static final Logger log = LoggerFactory.getLogger(FlushLoop.class);
  private static final long SHORTEST_WAIT_NANOS = 100_000_000;

  /** Between two checks whether the store has failed in the background. */
  private static final long LONGEST_WAIT_NANOS = 1_000_000_000;

  /**
   * What an entry counts at least towards the next flush by their number. Each flush makes a small
   * file that the store must merge later, so a limit that is cheap for etcd, such as its default of
   * 10,000 entries, must not cause several flushes a second. With less than a thousand entries a
   * second the number alone decides.
   */
  private static final long ENTRY_NANOS = 1_000_000;

  private static final long AFTER_FAILURE_NANOS = 5_000_000_000L;

  private final LiveStore store;
  private final Limits limits;
  private final LogRelease logRelease;
  private final FailureListener failure;
  private final Clock clock;
  private final AtomicLong unflushedBytes = new AtomicLong();
  private final AtomicLong unflushedEntries = new AtomicLong();
  private final Distribution flushes = Distribution.ofSeconds(0.001, 2, 14);
  private final Worker worker;
  private long flushedAtNanos;

  /**
   * When to flush.
   *
   * @param flushBytes applied payload not flushed yet
   * @param flushEntries applied entries not flushed yet; causes at most one flush in as many
   *     milliseconds
   * @param flushAgeNanos since the last flush, if anything was applied
   */
  public record Limits(long flushBytes, long flushEntries, long flushAgeNanos) {}

  /** Releases the part of the log that the store does not need any more. */
  @FunctionalInterface
  public interface LogRelease {
    /** The store has everything up to this index on disk. */
    void flushedTo(long index);
  }

  /** Is called with the cause of each failure. The worker continues after one of the store. */
  @FunctionalInterface
  public interface FailureListener {
    void failed(Throwable cause);
  }

  /** Flushes this store. {@link #start} starts the worker. */
  public FlushLoop(
      LiveStore store,
      Limits limits,
      LogRelease logRelease,
      FailureListener failure,
      Clock clock,
      Worker worker) {
    this.store = store;
    this.limits = limits;
    this.logRelease = logRelease;
    this.failure = failure;
    this.clock = clock;
    this.flushedAtNanos = clock.nanoTime();
    this.worker = worker;
  }

  /** Durations of flushes, in seconds. */
  public Distribution flushes() {
    return flushes;
  }

  public void start() {
    worker.start(new Rounds());
  }

  /** Counts what was applied. Thread-safe. */
  public void applied(long entries, long bytes) {
    long before = unflushedEntries.getAndAdd(entries);
    boolean dueEarlier =
        before == 0
            || (before < limits.flushEntries() && before + entries >= limits.flushEntries());
    if (unflushedBytes.addAndGet(bytes) >= limits.flushBytes() || dueEarlier) {
      worker.wake();
    }
  }

  /** Flushes a last time, so that the next start has nothing to replay, and ends the worker. */
  @Override
  public void close() {
    worker.close();
  }

  private final class Rounds implements Round {
    @Override
    public long run() {
      try {
        requireSound();
        if (nanosUntilDue() <= 0) {
          flush();
        }
      } catch (EngineException e) {
        failure.failed(e); // stops the member, unless the store can be repaired
        return AFTER_FAILURE_NANOS;
      }
      return Math.clamp(nanosUntilDue(), SHORTEST_WAIT_NANOS, LONGEST_WAIT_NANOS);
    }

    @Override
    public boolean hasWork() {
      return unflushedBytes.get() >= limits.flushBytes() && unflushedEntries.get() > 0;
    }

    @Override
    public void end() {
      flush();
    }

    @Override
    public void failed(Throwable cause) {
      failure.failed(cause);
    }
  }

  /**
   * Fails if a background compaction has failed. Otherwise only the next write would notice, and
   * there may be none for long.
   */
  private void requireSound() {
    try (var held = store.hold()) {
      held.store().requireSound();
    }
  }

  /** The time until the next flush, unless more entries are applied. */
  private long nanosUntilDue() {
    long entries = unflushedEntries.get();
    if (entries == 0) {
      return Long.MAX_VALUE;
    }
    if (unflushedBytes.get() >= limits.flushBytes()) {
      return 0;
    }
    long dueAgeNanos = limits.flushAgeNanos();
    if (entries >= limits.flushEntries()) {
      dueAgeNanos = Math.min(dueAgeNanos, limits.flushEntries() * ENTRY_NANOS);
    }
    return dueAgeNanos - (clock.nanoTime() - flushedAtNanos);
  }

  private void flush() {
    long entries = unflushedEntries.getAndSet(0);
    unflushedBytes.set(0);
    long startNanos = clock.nanoTime();
    long index = flushStore();
    flushedAtNanos = clock.nanoTime();
    flushes.record(flushedAtNanos - startNanos);
    log.debug(
        "flushed store index={} entries={} ms={}",
        index,
        entries,
        (flushedAtNanos - startNanos) / 1_000_000);
    logRelease.flushedTo(index);
  }

  /**
   * Flushes the store and returns the index it is flushed to. Both must concern the same store,
   * which a snapshot may replace at any moment.
   */
  private long flushStore() {
    try (var held = store.hold()) {
      held.store().flush();
      return held.store().flushedIndex();
    }
  }
}
