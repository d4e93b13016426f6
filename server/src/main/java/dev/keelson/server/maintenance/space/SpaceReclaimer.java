package dev.keelson.server.maintenance.space;

import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.support.measure.Distribution;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReclaimPlan;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the disk space of compacted versions to the file system ("keelson-reclaim"). The engine
 * merges its files only while new ones arrive, so a store with few writes would keep that space.
 */
public final class SpaceReclaimer implements AutoCloseable {
  public static final String WORKER = "keelson-reclaim";

  private static final Logger log = LoggerFactory.getLogger(SpaceReclaimer.class);
  private static final long CHECK_NANOS = 10_000_000_000L;
  private static final long AWAIT_REMOVAL_NANOS = 20_000_000;
  private static final long MIN_INTERVAL_NANOS = 60_000_000_000L;
  private static final long MIN_REMOVED_BYTES = 1 << 20;

  /** An automatic rewrite copies at most this many bytes for each byte that it frees. */
  private static final int MAX_WRITE_AMPLIFICATION = 5;

  /** A rewrite may leave this share of garbage, in the files that cost most to rewrite. */
  private static final double MAX_REMAINING_SHARE = 0.5 / MAX_WRITE_AMPLIFICATION;

  /** The engine rewrites a large store in parts, and deletes the input of each. */
  private static final long MAX_TEMPORARY_BYTES = 768L << 20;

  /** For the WAL and for flushes during the rewrite. */
  private static final long SPARE_BYTES = 8 << 20;

  private static final int MAX_REQUESTS = 64;

  private final LiveStore live;
  private final DiskSpace disk;
  private final LongConsumer trimWal;
  private final BooleanSupplier isCorrupt;
  private final Clock clock;
  private final BlockingQueue<Consumer<Result>> requests = new ArrayBlockingQueue<>(MAX_REQUESTS);
  private final Distribution rewrites = Distribution.ofSeconds(0.1, 2, 13);
  private volatile @Nullable Worker worker;
  private volatile boolean closed;
  private @Nullable MvccStore rewriting; // guarded by this

  /** How a request for defragmentation ended. */
  public sealed interface Result {
    /** The space is free, except for what a running snapshot or backup still reads. */
    record Done() implements Result {}

    /** The files were not rewritten, for this reason. */
    record Refused(String reason) implements Result {}
  }

  /**
   * Creates a reclaimer, not started yet.
   *
   * @param trimWal is called on defragmentation with the index up to which the store is flushed
   * @param isCorrupt whether the member is known to run on corrupt data
   */
  public SpaceReclaimer(
      LiveStore live,
      DiskSpace disk,
      LongConsumer trimWal,
      BooleanSupplier isCorrupt,
      Clock clock) {
    this.isCorrupt = isCorrupt;
    this.trimWal = trimWal;
    this.live = live;
    this.disk = disk;
    this.clock = clock;
  }

  /**
   * Starts the worker.
   *
   * @param failed is called with the cause if the worker ends before it was closed
   */
  public void start(Worker started, Consumer<Throwable> failed) {
    worker = started;
    started.start(new Rounds(failed));
  }

  /**
   * Frees all space that compactions up to now have made unnecessary. Thread-safe.
   *
   * @param done must not block
   */
  public void defragment(Consumer<Result> done) {
    var started = worker;
    if (started != null && requests.offer(done)) {
      started.wake();
    } else {
      done.accept(new Result.Refused("too many defragmentation requests are in progress"));
    }
  }

  /** Durations of the completed rewrites. */
  public Distribution rewrites() {
    return rewrites;
  }

  /** Cancels a rewrite in progress. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (rewriting != null) {
        rewriting.cancelRewrites();
      }
    }
    var started = worker;
    if (started != null) {
      started.close();
    }
  }

  /** Registers the store that {@link #close} must cancel; false if it was called already. */
  private synchronized boolean setRewriting(@Nullable MvccStore store) {
    rewriting = store;
    return !closed;
  }

  private final class Rounds extends ReportingRound {

    /** Requests that wait until the versions below {@link #awaitedRevision} are removed. */
    private final List<Consumer<Result>> waiting = new ArrayList<>();

    private long awaitedRevision;
    private @Nullable MvccStore known;

    /** How much of all that the compactor has ever removed is gone from the files. */
    private long reclaimedBytes;

    /** The same, but including what a rewrite had to keep for a view. */
    private long rewrittenBytes;

    /** The same for the indexes, which are rewritten whole and therefore less often. */
    private long reindexedBytes;

    private long attemptNanos = clock.nanoTime() - MIN_INTERVAL_NANOS;

    Rounds(Consumer<Throwable> failed) {
      super(failed);
    }

    @Override
    public long run() {
      if (isCorrupt.getAsBoolean()) {
        // A merge that reads a corrupt block makes the store refuse all writes.
        requests.drainTo(waiting);
        respond(
            new Result.Refused(
                "cannot defragment: this member's data is corrupt; run `keelson doctor` for the"
                    + " remedy"));
        return CHECK_NANOS;
      }
      try (var held = live.hold()) {
        var store = held.store();
        follow(store);
        if (waiting.isEmpty()) {
          requests.drainTo(waiting);
          awaitedRevision = store.compactRevision();
        }
        if (store.compactor().finishedRevision() < awaitedRevision) {
          return waiting.isEmpty() ? CHECK_NANOS : AWAIT_REMOVAL_NANOS;
        }
        if (!waiting.isEmpty() || isDue(store)) {
          if (!waiting.isEmpty()) {
            store.flush();
            trimWal.accept(store.flushedIndex());
          }
          respond(rewrite(store));
        }
        return CHECK_NANOS;
      } catch (EngineException e) {
        respond(new Result.Refused("cannot defragment: " + e.getMessage()));
        failed(e);
        return CHECK_NANOS;
      }
    }

    private void respond(Result result) {
      waiting.forEach(request -> request.accept(result));
      waiting.clear();
    }

    /** After a start or a snapshot from the leader, only the file sizes show what is left. */
    @SuppressWarnings("ReferenceEquality")
    private void follow(MvccStore store) {
      if (store != known) {
        known = store;
        reclaimedBytes = Math.max(0, store.compactor().removedBytes() - store.unreclaimedBytes());
        rewrittenBytes = reclaimedBytes;
        reindexedBytes = reclaimedBytes;
      }
    }

    private long freeableBytes(MvccStore store) {
      // While a view keeps removed data, only what was removed since the last rewrite can be freed.
      var compactor = store.compactor();
      return compactor.removedBytes()
          - (compactor.isRemovedDataInUse() ? rewrittenBytes : reclaimedBytes);
    }

    private boolean isDue(MvccStore store) {
      return freeableBytes(store)
              >= Math.max(MIN_REMOVED_BYTES, store.storedBytes() / MAX_WRITE_AMPLIFICATION)
          && clock.nanoTime() - attemptNanos >= MIN_INTERVAL_NANOS;
    }

    private Result rewrite(MvccStore store) {
      attemptNanos = clock.nanoTime();
      // A merge that runs out of disk space would stop the member (DK-stop).
      long needed = Math.min(store.storedBytes(), MAX_TEMPORARY_BYTES) + SPARE_BYTES;
      long usable = usableBytes();
      if (usable < needed) {
        String reason =
            "not enough disk space to defragment: %d MiB are free, %d MiB are needed"
                .formatted(usable >> 20, Math.ceilDiv(needed, 1 << 20));
        log.warn("cannot free the disk space of compacted data: {}", reason);
        return new Result.Refused(reason);
      }
      long removed = store.compactor().removedBytes();
      boolean inUse = store.compactor().isRemovedDataInUse();
      long before = store.engineStats().bytesOnDisk();
      // The journal and the leases may be far larger than the keys.
      long maxOtherBytes =
          waiting.isEmpty()
              ? freeableBytes(store) * MAX_WRITE_AMPLIFICATION - store.storedBytes()
              : Long.MAX_VALUE;
      boolean indexes =
          !waiting.isEmpty()
              || removed - reindexedBytes >= store.storedBytes() / MAX_WRITE_AMPLIFICATION;
      var plan =
          waiting.isEmpty()
              ? store.planReclaim(MAX_REMAINING_SHARE, () -> !closed)
              : ReclaimPlan.EVERYTHING;
      try {
        if (!setRewriting(store) || !store.rewriteFiles(plan, indexes, maxOtherBytes)) {
          return new Result.Refused("the member is stopping, or cannot read its store");
        }
      } finally {
        setRewriting(null);
      }
      rewrites.record(clock.nanoTime() - attemptNanos);
      rewrittenBytes = removed - (long) (plan.remainingShare() * store.storedBytes());
      reclaimedBytes = inUse ? reclaimedBytes : rewrittenBytes;
      reindexedBytes = indexes && !inUse ? removed : reindexedBytes;
      log.info(
          "defragmented the store bytesBefore={} bytesAfter={} ms={}",
          before,
          store.engineStats().bytesOnDisk(),
          (clock.nanoTime() - attemptNanos) / 1_000_000);
      return new Result.Done();
    }

    private long usableBytes() {
      try {
        var data = disk.volumes().getFirst();
        return StoredFiles.usableBytes(data.totalBytes(), data.usableBytes());
      } catch (IOException e) {
        log.warn("failed to read the free disk space: {}", e.toString());
        return 0;
      }
    }

    @Override
    public boolean hasWork() {
      return waiting.isEmpty() && !requests.isEmpty();
    }
  }
}
