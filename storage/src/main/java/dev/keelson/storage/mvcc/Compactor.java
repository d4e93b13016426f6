package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes the versions that a compaction has given up (C5). It reads the changes since the last
 * compaction in revision order: each of them has replaced one older version. The cost depends on
 * the number of changes, not on the size of the store. If a large part of the store has changed, a
 * {@link HistorySweep} finds the same versions at a lower cost.
 *
 * <p>The compactor deletes history up to the compacted revision, and the apply thread writes only
 * above it. They never write the same record, and neither waits for the other. The steps are
 * confined to one thread; the rest is thread-safe.
 */
public final class Compactor {
  private static final int KEPT_HASHES = 10;

  private final KvEngine engine;
  private final MvccConfig config;
  private final Runnable afterRemoval;
  private final Removals removals = new Removals();
  private final byte[] scratch = new byte[32 << 10]; // holds a usual change
  private final List<Waiting> waiting = new ArrayList<>(); // guarded by itself, never held for long
  private Optional<Compactor> successor = Optional.empty(); // guarded by waiting
  private boolean abandoned; // guarded by waiting
  private volatile Runnable wakeUp = () -> {};
  private volatile long scheduled;
  private volatile CompactionProgress progress;
  private volatile List<HashOutcome.Hashed> hashes = List.of();
  private volatile BooleanSupplier viewsBeforeRemoval = () -> false;
  private volatile boolean stopped;
  private final LongAdder removedVersions = new LongAdder();
  private Optional<HashOutcome.Hashed> runningHash = Optional.empty();
  private @Nullable HistorySweep sweep;

  private record Waiting(long revision, Runnable action, Runnable failed) {}

  Compactor(KvEngine engine, MvccConfig config, long scheduled, Runnable afterRemoval) {
    this.afterRemoval = afterRemoval;
    this.engine = engine;
    this.config = config;
    this.scheduled = scheduled;
    this.progress = CompactionProgress.load(engine);
  }

  /**
   * Begins removal up to the revision, once the batch that compacted it is written. Apply thread
   * only.
   */
  void schedule(long compactRevision) {
    scheduled = compactRevision;
    wakeUp.run();
  }

  /**
   * Begins removal up to a compaction of the store that was imported. It keeps no hash, as one that
   * was interrupted: that would cover what the other store still had.
   */
  void beginImported(long compactRevision) {
    progress = CompactionProgress.interrupted(compactRevision);
    sweep = new HistorySweep(compactRevision); // examining all changes would read every value
    var record = new EngineBatch();
    record.put(Family.META, MetaKeys.COMPACTION.toArray(), progress.encode());
    engine.write(record);
  }

  /** Sets the action that runs when there is more to remove; called on the apply thread. */
  public void whenScheduled(Runnable action) {
    wakeUp = action;
  }

  /** The last compacted revision, whose removal may be still to come; -1 if none. */
  public long scheduledRevision() {
    return scheduled;
  }

  /** The last revision up to which removal is complete; -1 if none. */
  public long finishedRevision() {
    return progress.finished();
  }

  /** Versions removed since the store was opened. */
  public long removedVersions() {
    return removedVersions.sum();
  }

  /** {@link Footprint} of all that was ever removed. */
  public long removedBytes() {
    return progress.removedBytes();
  }

  /** Whether a view can still read removed versions, so that a rewrite would keep them. */
  public boolean isRemovedDataInUse() {
    return viewsBeforeRemoval.getAsBoolean();
  }

  /** The pause between two steps, which leaves the processor to requests. */
  public long pauseNanos() {
    return config.compactionPauseMillis() * 1_000_000;
  }

  /** Ends long reads for a hash soon, as the store is about to be closed. Thread-safe. */
  public void stop() {
    stopped = true;
  }

  /** Runs {@link #step(int)} with the configured size. */
  public boolean step() {
    return step(config.compactionBatchChanges());
  }

  /**
   * Runs the action once removal up to the revision is complete and durable (C4), perhaps at once.
   *
   * @param failed runs instead after {@link #abandon}
   */
  public void whenFinished(long revision, Runnable action, Runnable failed) {
    Optional<Compactor> next;
    boolean isFinished;
    synchronized (waiting) {
      next = successor;
      isFinished = progress.finished() >= revision;
      if (next.isEmpty() && !isFinished && !abandoned) {
        waiting.add(new Waiting(revision, action, failed));
        return;
      }
    }
    next.ifPresentOrElse(
        compactor -> compactor.whenFinished(revision, action, failed),
        isFinished ? action : failed);
  }

  /** Declares that a step has failed and none will follow, so that nothing waits for removal. */
  public void abandon() {
    List<Waiting> dropped;
    synchronized (waiting) {
      abandoned = true;
      dropped = List.copyOf(waiting);
      waiting.clear();
    }
    dropped.forEach(waiter -> waiter.failed.run());
  }

  /** Passes waiting actions to the compactor of the store that replaces this one. */
  public void succeededBy(Compactor next) {
    List<Waiting> moved;
    synchronized (waiting) {
      successor = Optional.of(next);
      moved = List.copyOf(waiting);
      waiting.clear();
    }
    moved.forEach(waiter -> next.whenFinished(waiter.revision, waiter.action, waiter.failed));
  }

  /**
   * Finds the next compacted versions, and removes them in one engine write of bounded size.
   *
   * @return whether there was work
   */
  public boolean step(int maxChanges) {
    return step(maxChanges, scheduled);
  }

  /** As {@link #step()}, for a revision that was scheduled: later compactions are left alone. */
  public boolean stepUpTo(long revision) {
    return step(config.compactionBatchChanges(), revision);
  }

  private boolean step(int maxChanges, long target) {
    if (progress.isIdle()) {
      if (target <= progress.finished()) {
        return false;
      }
      progress = progress.start(target);
    }
    if (progress.isAtStart()) {
      begin(maxChanges);
    }
    removals.clear();
    CompactionProgress reached;
    try (var snapshot = engine.snapshot()) {
      reached = sweep == null ? examine(snapshot, maxChanges) : sweep(sweep, snapshot, maxChanges);
    }
    reached = reached.plusRemoved(removals.footprint());
    engine.write(removals.batchWith(reached));
    removedVersions.add(removals.versions());
    if (reached.isIdle()) {
      engine.flush();
      viewsBeforeRemoval = engine.olderSnapshots();
      afterRemoval.run();
    }
    progress = reached;
    if (reached.isIdle()) {
      finished();
    }
    return true;
  }

  /** Computes the hash before anything is removed, and chooses how to find the versions. */
  private void begin(int maxChanges) {
    try (var snapshot = engine.snapshot()) {
      var state =
          snapshot.get(Family.META, MetaKeys.STATE.toArray()).map(StoreState::decode).orElseThrow();
      var hash =
          new HashOutcome.Hashed(0, progress.finished(), progress.target(), state.revision());
      runningHash =
          state.writtenBytes() - progress.removedBytes() > config.compactionHashMaxBytes()
              ? Optional.empty()
              : StoreHash.complete(hash, snapshot, () -> !stopped);
      if (HistorySweep.isCheaper(progress, state, maxChanges)) {
        sweep = new HistorySweep(progress.target());
      }
    }
  }

  /** The position of a sweep is not stored. After a restart, the changes are examined instead. */
  private CompactionProgress sweep(HistorySweep running, EngineReader reader, int maxChanges) {
    var state = running.step(reader, maxChanges, removals);
    if (state != HistorySweep.State.RUNNING) {
      sweep = null;
    }
    return state == HistorySweep.State.COMPLETE ? progress.finish() : progress.beforeAllChanges();
  }

  private CompactionProgress examine(EngineReader reader, int maxChanges) {
    byte[] from = KeyCodec.changeKey(progress.nextMain(), progress.nextSub());
    byte[] to = KeyCodec.changeKey(progress.target() + 1, 0);
    try (var changes = reader.scan(Family.CHANGES, from, to);
        var history = reader.iterate(Family.HISTORY, new byte[0], new byte[0])) {
      for (int looked = 0; changes.next(); looked++) {
        byte[] change = changes.key();
        if (looked == maxChanges || removals.isFull()) {
          return progress.at(KeyCodec.changeMain(change), KeyCodec.changeSub(change));
        }
        int length = changes.value(scratch);
        examine(change, length <= scratch.length ? scratch : changes.value(), length, history);
      }
      return progress.finish();
    }
  }

  private void examine(byte[] change, byte[] stored, int length, EngineIterator history) {
    long main = KeyCodec.changeMain(change);
    int sub = KeyCodec.changeSub(change);
    boolean delete = ChangeCodec.isDelete(stored);
    var kv = KeyValueCodec.decode(stored, ChangeCodec.TYPE_BYTES, length);
    // Before the first version of a life there is at most a tombstone, which is removed by itself.
    if (delete || kv.version() > 1) {
      byte[] after =
          ScanBounds.after(Bytes.wrap(KeyCodec.historyKey(kv.key(), main, sub))).toArray();
      if (history.seek(after)) {
        byte[] older = history.key();
        // A revision is examined again after a compaction at it. The version that this change
        // replaced is gone by then, and the next older one may be a tombstone of the same revision.
        if (KeyCodec.isVersionOf(older, kv.key()) && history.value().length > 0) {
          removals.add(older, history.value());
        }
      }
    }
    if (delete && main < progress.target()) {
      removals.add(KeyCodec.historyKey(kv.key(), main, sub), new byte[0]);
    }
  }

  private void finished() {
    runningHash.ifPresent(
        hash ->
            hashes = Stream.concat(Stream.of(hash), hashes.stream()).limit(KEPT_HASHES).toList());
    runningHash = Optional.empty();
    var due = new ArrayList<Runnable>();
    synchronized (waiting) {
      waiting.removeIf(waiter -> waiter.revision <= progress.finished() && due.add(waiter.action));
    }
    due.forEach(Runnable::run);
  }

  /** The hash kept from a finished compaction at exactly this revision (C13). */
  Optional<HashOutcome.Hashed> keptHash(long revision) {
    return hashes.stream().filter(hash -> hash.hashRevision() == revision).findFirst();
  }
}
