package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFile;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.EngineStats;
import dev.keelson.storage.mvcc.engine.EngineWork;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The multi-version store: all versions of all keys. One thread applies: only it calls {@link
 * #begin}, {@link #putMeta}, {@link #scheduleCompaction} and {@link #commitBatch}. Everything else
 * is thread-safe.
 *
 * <p>A batch contains the changes of many commands. It becomes visible in one engine write,
 * together with the log position it stands for. Written data is durable only after {@link #flush}:
 * after a crash the log is applied again from {@link #applied} on.
 *
 * <p>A command that is too large for memory spills: it reaches the engine in several writes (ADR
 * 16). Readers see none of them before the commit, and {@link #open} rolls them back after a crash.
 */
public final class MvccStore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MvccStore.class);

  private final Runnable spill;
  private final KvEngine engine;
  private final MvccConfig config;
  private final LatestCache cache;
  private final PendingBatch batch;
  private final Compactor compactor;
  private final OperationCounts operations = new OperationCounts();
  private final KeyCounts counts;

  /** Held from an engine write until it is published, so that state and snapshot always match. */
  private final Object publishing = new Object();

  private volatile PublishedState published;
  private volatile LogPosition applied;
  private volatile boolean unfinished;
  private volatile boolean ownsEngine = true;

  private MvccStore(KvEngine engine, MvccConfig config, StoreState state) {
    this.engine = engine;
    this.spill = () -> spill(engine::write);
    this.config = config;
    this.cache = new LatestCache(config.cacheBytes(), config.offHeapCache(), state.revision());
    var creations = new CreationLog(state.revision(), config.creationLogBytes());
    this.counts = new KeyCounts(creations, config.spanKeys());
    this.batch = new PendingBatch(engine, cache, creations, state, config.spillBytes());
    this.applied = state.applied();
    this.compactor = new Compactor(engine, config, state.compactRevision(), this::republish);
    // Last, because a failed read would leak the snapshot.
    this.published = new PublishedState(state, engine.snapshot());
  }

  /**
   * Takes ownership of the engine and resumes from its data (M8, C6). A read-only engine cannot be
   * rolled back. If it {@link #isUnfinished}, then its views must not be used to read keys: only
   * {@link StoreView#content}, hashes and the server's records are exact.
   */
  public static MvccStore open(KvEngine engine, MvccConfig config) {
    var stored = engine.get(Family.META, MetaKeys.STATE.toArray());
    var state = stored.map(encoded -> stateOf(engine, encoded)).orElse(StoreState.FRESH);
    boolean interrupted = stored.filter(StoreState::isUnfinished).isPresent();
    if (interrupted && !engine.isReadOnly()) {
      log.info(
          "rolling back a large write that was interrupted after revision={}", state.revision());
      Rollback.run(engine, state, config.spillBytes());
    }
    var store = new MvccStore(engine, config, state);
    store.unfinished = interrupted && engine.isReadOnly();
    return store;
  }

  /**
   * Continues from the last committed batch, without the open one, in a store that takes over the
   * engine. This store stays readable until it is closed. Apply thread only, once the compactor has
   * stopped.
   *
   * @param load reads the new store first. If a read fails, this store keeps the engine.
   */
  public MvccStore reopen(Consumer<MvccStore> load) {
    var next = open(engine, config);
    try {
      load.accept(next);
    } catch (EngineException e) {
      next.ownsEngine = false;
      next.close();
      throw e;
    }
    ownsEngine = false;
    return next;
  }

  private static StoreState stateOf(EngineReader engine, byte[] encoded) {
    var state = StoreState.decode(encoded);
    return StoreState.lacksMetaHash(encoded)
        ? state.plusMetaHash(ContentScan.metaHash(engine))
        : state;
  }

  /** The newest revision. */
  public long revision() {
    return published.state().revision();
  }

  /** The compacted revision; -1 if nothing was ever compacted (M1). */
  public long compactRevision() {
    return published.state().compactRevision();
  }

  /** The last log entry whose effect is in the store. */
  public LogPosition applied() {
    return applied;
  }

  /** The last log entry whose effect survives a crash: the log is needed only after it. */
  public long flushedIndex() {
    return engine
        .getDurable(Family.META, MetaKeys.STATE.toArray())
        .map(encoded -> StoreState.decode(encoded).applied().index())
        .orElse(0L);
  }

  /** Opens a view of the newest committed batch. Never waits, however busy the writer is. */
  public StoreView openView() {
    while (true) {
      var newest = published;
      if (newest.acquire()) {
        return new StoreView(newest, cache, operations, counts, journal());
      }
      Invariant.check(newest != published, "the store is closed");
    }
  }

  /** The latest changes of leases and of the data stored with {@link #putMeta}. */
  public StateJournal journal() {
    return batch.journal();
  }

  /** Begins a command; the one before must have ended. */
  public WriteTxn begin() {
    return new PendingTxn(batch, operations, spill);
  }

  /** Writes the batch's changes of keys to the engine, without making them visible. */
  void spill(Consumer<EngineBatch> write) {
    synchronized (publishing) {
      unfinished = true;
      write.accept(batch.sealSpill());
      batch.updateCache();
    }
    batch.spilled();
  }

  /** Whether the engine holds spilled changes that are not committed. */
  public boolean isUnfinished() {
    return unfinished;
  }

  /** A count that keeps rising during a long command, which tells it from a stalled thread. */
  public long steps() {
    return batch.steps();
  }

  /** Begins to add the history of another store to this one, which nothing else uses yet. */
  public HistoryImport importHistory() {
    return new HistoryImport(this, batch, engine.bulkLoad());
  }

  /** The size of the commands since the last batch, spilled or not. Apply thread only. */
  public long pendingBytes() {
    return batch.bytes();
  }

  /** Stores data of the server's beside the keys, in the same batch. Apply thread only. */
  public void putMeta(Bytes key, Bytes value) {
    batch.putMeta(key, value);
  }

  /**
   * As {@link #putMeta}, for a record that is derived from the keys and so is left out of the
   * {@link #journal}. An empty optional removes the record. Apply thread only.
   */
  public void putDerived(Bytes key, Optional<Bytes> value) {
    batch.replaceMeta(key, value);
  }

  /**
   * Reports every later change of a key to the listener; null ends that. Earlier releases refuse to
   * open a store that was last committed with a listener. Apply thread only.
   */
  public void trackSizes(@Nullable SizeListener listener) {
    batch.trackSizes(listener);
  }

  /**
   * As {@link #putMeta}, for what members of earlier versions do not write: it is no part of the
   * hash by which members compare their states. Apply thread only.
   */
  public void putNote(String name, Bytes value) {
    batch.putNote(name, value);
  }

  /** The note of this name that was stored last, without the open batch. */
  public Optional<Bytes> getNote(String name) {
    return notes().get(name);
  }

  /** Removes a note in the open batch. Apply thread only. */
  public void deleteNote(String name) {
    batch.deleteNote(name);
  }

  /** The notes without the open batch. */
  public StoredNotes notes() {
    return new StoredNotes(engine);
  }

  /** The newest revision, including the open batch. Apply thread only. */
  public long pendingRevision() {
    return batch.revision();
  }

  /**
   * The data last stored under this name, in the open batch or before. For the apply thread, or
   * before that starts.
   */
  public Optional<Bytes> getMeta(Bytes key) {
    return batch.meta(key);
  }

  /** Grants a lease or replaces its record. Apply thread only. */
  public void putLease(StoredLease lease) {
    batch.putLease(lease);
  }

  /**
   * Removes the record of a lease; {@link WriteTxn#deleteAttached} deletes its keys. Apply thread
   * only.
   */
  public void deleteLease(StoredLease lease) {
    batch.deleteLease(lease);
  }

  /** A lease, with changes of the open batch. Apply thread only. */
  public Optional<StoredLease> lease(long id) {
    return batch.leases().find(id);
  }

  /** The keys of a lease, ascending, with changes of the open batch. Apply thread only. */
  public Iterable<Bytes> attachedKeys(long lease) {
    return batch.leases().cachedKeys(lease, batch.attachedKeys(lease));
  }

  /** The size of {@link #attachedKeys}, without reading them. Apply thread only. */
  public Attachments attachments(long lease) {
    return batch.leases().sizeOf(lease);
  }

  /**
   * Whether the key is attached to the lease, with changes of the open batch. Apply thread only.
   */
  public boolean isAttached(Bytes key, long lease) {
    return batch.head(key).filter(head -> head.lease() == lease).isPresent();
  }

  /**
   * Visits all leases of the newest committed batch. For the apply thread, or before that starts.
   */
  public void forEachLease(Consumer<StoredLease> action) {
    PendingLeases.forEachStored(engine, action);
  }

  /**
   * Compacts at a revision (C1, C2). Reads below it are refused once the batch is committed (C3).
   */
  public CompactOutcome scheduleCompaction(long revision) {
    if (revision <= batch.compactRevision()) {
      return new CompactOutcome.Compacted(batch.compactRevision());
    }
    if (revision > batch.revision()) {
      return new CompactOutcome.Future(batch.revision());
    }
    batch.compactTo(revision);
    return new CompactOutcome.Scheduled(revision);
  }

  /**
   * Raises the revision, and compacts all below it: clients may have seen revisions that this store
   * lacks, which must never come again for other changes. Apply thread only.
   */
  public void raiseRevision(long by) {
    batch.advanceTo(batch.revision() + by);
    batch.compactTo(batch.revision());
  }

  /**
   * Writes all commands since the last call in one engine write, and makes them visible.
   *
   * @param position of the last entry in the batch. The entry must be committed, as the engine may
   *     flush at any moment (DU-apply)
   * @return the changes of those commands, in order. Empty if the store {@link #isUnfinished}
   *     before the call: those changes are too many, and must be read from a view
   */
  public List<AppliedChange> commitBatch(LogPosition position) {
    return commitBatch(position, engine::write);
  }

  List<AppliedChange> commitBatch(LogPosition position, Consumer<EngineBatch> write) {
    Invariant.check(
        position.index() >= applied.index() && position.term() >= applied.term(),
        "the applied position cannot move from %s to %s",
        applied,
        position);
    long compactedBefore = compactRevision();
    var written = batch.state(position);
    synchronized (publishing) {
      write.accept(batch.seal(position));
      batch.updateCache();
      publish(written);
      unfinished = false;
    }
    var changes = batch.takeChanges();
    batch.clear(written);
    if (written.compactRevision() > compactedBefore) {
      compactor.schedule(written.compactRevision());
    }
    applied = position;
    return changes;
  }

  /** Replaces the engine snapshot, which would keep removed versions on disk in an idle store. */
  private void republish() {
    synchronized (publishing) {
      if (!unfinished) { // a new snapshot would show spilled changes
        publish(published.state());
      }
    }
  }

  private void publish(StoreState state) {
    var old = published;
    published = new PublishedState(state, engine.snapshot());
    old.release();
  }

  /** Removes compacted versions, driven by a thread of its own or step by step. */
  public Compactor compactor() {
    return compactor;
  }

  /** As {@link #hashAt(long, BooleanSupplier)}, without cancelling. */
  public HashOutcome hashAt(long revision) {
    return hashAt(revision, () -> true);
  }

  /**
   * Hashes the store at a revision, 0 for the newest (C13). Reads much; not for the apply thread.
   *
   * @param wanted polled to find out whether the hash is still needed
   */
  public HashOutcome hashAt(long revision, BooleanSupplier wanted) {
    try (var view = openView()) {
      if (revision > view.revision()) {
        return new HashOutcome.Future(view.revision());
      }
      if (revision != 0 && revision < view.compactRevision()) {
        return new HashOutcome.Compacted(view.compactRevision(), view.revision());
      }
      // A kept hash may answer for a named revision only: for the newest one members compare what
      // is stored now.
      long at = revision == 0 ? view.revision() : revision;
      var kept = revision == 0 ? Optional.<HashOutcome.Hashed>empty() : compactor.keptHash(at);
      var asked = new HashOutcome.Hashed(0, view.compactRevision(), at, view.revision());
      return kept.map(hash -> hash.seenAt(view.revision()))
          .or(() -> StoreHash.complete(asked, view.reader(), wanted))
          .<HashOutcome>map(hash -> hash)
          .orElseGet(HashOutcome.Abandoned::new);
    }
  }

  /**
   * The hash of the whole state after the open batch's last command, which is the entry at this
   * position (DV-hash). Costs nothing, as it is updated with every change. It covers the changes
   * since the last call, so all members must call it at the same indexes. Apply thread only.
   *
   * @return empty if this member does not know all of those changes
   */
  public Optional<StateHash> takeStateHash(LogPosition position) {
    var hash = batch.takeHash(position);
    return hash.sinceIndex() == StoreState.Window.UNKNOWN ? Optional.empty() : Optional.of(hash);
  }

  /** The sum over all visible data, without history. Apply thread only. */
  public long contentHash() {
    return batch.state(applied).totals().contentHash();
  }

  /**
   * Begins to verify the content hash by reading all data. The caller runs the steps and closes it.
   */
  public ContentAudit auditContent() {
    var view = openView();
    try {
      return new ContentAudit(view);
    } catch (EngineException e) {
      view.close();
      throw e;
    }
  }

  /** The files that hold the durable data at this moment. */
  public List<EngineFile> files() {
    return engine.files();
  }

  /**
   * Verifies one of the files, unless it was deleted meanwhile. Thread-safe.
   *
   * @throws EngineException that {@link EngineException#isDamage} if it is not what was written
   */
  public void verify(EngineFile file) {
    engine.verify(file);
  }

  /**
   * Makes everything committed durable. Waits for the disk, without blocking readers or the writer.
   */
  public void flush() {
    engine.flush();
  }

  /**
   * Fails if the engine has failed in the background: then the member must stop.
   *
   * @throws EngineException with the cause
   */
  public void requireSound() {
    engine.requireSound();
  }

  /**
   * Finds the values whose rewrite leaves garbage of at most this share of the stored versions.
   *
   * @param wanted polled to find out whether the plan is still needed
   */
  public ReclaimPlan planReclaim(double maxShare, BooleanSupplier wanted) {
    engine.flush();
    var ranges = engine.valueRanges();
    return ReclaimPlan.of(ranges, ReclaimPlan.liveBytes(engine, ranges, wanted), maxShare);
  }

  /** See {@link KvEngine#rewriteFiles}. */
  public boolean rewriteFiles(ReclaimPlan plan, boolean indexes, long maxOtherBytes) {
    return engine.rewriteFiles(plan.ranges(), indexes, maxOtherBytes);
  }

  /** See {@link KvEngine#allowCompactions}. */
  public void allowCompactions(boolean allowed) {
    engine.allowCompactions(allowed);
  }

  /** See {@link KvEngine#cancelRewrites}. */
  public void cancelRewrites() {
    engine.cancelRewrites();
  }

  /**
   * Copies the store into a new directory; the copy holds at least what is committed now. It may be
   * {@link #isUnfinished unfinished}, like a store after a crash.
   */
  public void checkpoint(Path directory) {
    engine.checkpoint(directory);
  }

  /**
   * The bytes of all versions that are not removed yet, which count against the quota. Exact and
   * cheap. Removal lowers it at once, whenever the engine frees the disk space.
   */
  public long storedBytes() {
    return published.state().writtenBytes() - compactor.removedBytes();
  }

  public StoreStats stats() {
    var sizes = engine.stats();
    var totals = published.state().totals();
    long stored = storedBytes();
    return new StoreStats(
        Math.max(sizes.bytesOnDisk(), stored), // files are compressed, and lack the newest data
        stored,
        totals.keys(),
        totals.bytes());
  }

  /** An estimate of the removed versions that are still in the files, as {@link Footprint}. */
  public long unreclaimedBytes() {
    return Math.max(0, engine.uncompressedBytes() - storedBytes());
  }

  /** Sizes of the engine. */
  public EngineStats engineStats() {
    return engine.stats();
  }

  /** The engine's background work. */
  public EngineWork engineWork() {
    return engine.work();
  }

  public CacheStats cacheStats() {
    return cache.stats();
  }

  /** An estimate of the size at which the value cache would hold all keys. */
  public long neededCacheBytes() {
    var totals = published.state().totals();
    return LatestCache.bytesFor(totals.keys(), totals.bytes());
  }

  /** Frees the value cache of a store that stays open only for its last readers. */
  public void disableCache() {
    cache.disable();
  }

  /** Sets whether anyone needs the changes and their previous values. Apply thread only. */
  public void setWatched(boolean wanted) {
    batch.setWatched(wanted);
  }

  public OperationCounts operations() {
    return operations;
  }

  /**
   * Closes the store without a flush. Open views stay readable; the compactor must have stopped.
   */
  @Override
  public void close() {
    cache.disable();
    published.release();
    if (ownsEngine) {
      engine.close();
    }
  }
}
