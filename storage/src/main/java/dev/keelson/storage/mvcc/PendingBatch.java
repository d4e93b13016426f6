package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The changes of the apply thread since the last engine write: as records to write, and in a form
 * that later commands of the batch can read.
 *
 * <p>A large command spills: the changes of keys so far are written to the engine before the batch
 * is committed (ADR 16). Everything else stays here until then.
 */
final class PendingBatch {
  /** The heap that a change takes in addition to its record. */
  private static final int CHANGE_BYTES = 384;

  private static final int UNWATCHED_DELETE_BYTES = 512 << 10;

  private final long spillBytes;
  private final AtomicLong steps = new AtomicLong();
  private final EngineReader engine;
  private final LatestCache cache;
  private final CreationLog creations;
  private final EngineBatch records = new EngineBatch();
  private final NavigableMap<Bytes, List<Version>> changed = new TreeMap<>();

  /** The same lists, for commands that name one key: a tree compares it with many others. */
  private Map<Bytes, List<Version>> changedByKey = new HashMap<>();

  private final Map<Bytes, Optional<Bytes>> meta = new HashMap<>();
  private final Map<Bytes, Optional<Bytes>> notes = new HashMap<>();
  private final PendingLeases leases;
  private final StateJournal journal;
  private final CRC32C crc = new CRC32C();
  private final AppliedChanges changes;
  private StoreState committed;
  private boolean inCommand;
  private long revision;
  private long compactRevision;
  private long writtenBytes;
  private StoreState.Totals totals;
  private long windowSince;
  private long windowHash;
  private long storedRevision;
  private int heldChanges;
  private long heldBeforeCommand;
  private long spilledBytes;
  private boolean tracked;
  private @Nullable SizeListener sizes;

  /** A version that is not in the engine yet. */
  sealed interface Version {
    long main();

    record Put(VersionHead head, Bytes value) implements Version {
      @Override
      public long main() {
        return head.main();
      }
    }

    record Delete(long main, int sub) implements Version {}
  }

  PendingBatch(
      EngineReader engine,
      LatestCache cache,
      CreationLog creations,
      StoreState committed,
      long spillBytes) {
    this.spillBytes = spillBytes;
    this.storedRevision = committed.revision();
    this.engine = engine;
    this.journal = new StateJournal(committed.revision());
    this.cache = cache;
    this.changes = new AppliedChanges(cache, this::committedHead);
    this.creations = creations;
    this.leases = new PendingLeases(engine);
    this.committed = committed;
    this.revision = committed.revision();
    this.compactRevision = committed.compactRevision();
    this.writtenBytes = committed.writtenBytes();
    this.totals = committed.totals();
    this.tracked = committed.tracked();
    this.windowSince = committed.window().sinceIndex();
    this.windowHash = committed.window().hash();
  }

  long revision() {
    return revision;
  }

  long compactRevision() {
    return compactRevision;
  }

  /** The newest revision of which the engine has any change, committed or spilled. */
  long storedRevision() {
    return storedRevision;
  }

  /** The size of the batch, including what it has spilled. */
  long bytes() {
    return spilledBytes + heldBytes();
  }

  private long heldBytes() {
    return records.sizeBytes() + (long) heldChanges * CHANGE_BYTES;
  }

  /** Only the current command counts, so that a batch of small commands never spills. */
  boolean isSpillDue() {
    return heldChanges > 0 && heldBytes() - heldBeforeCommand > spillBytes;
  }

  /** A delete is faster after its first spill, whose cost is that watchers must read the store. */
  boolean isDeleteSpillDue() {
    return isSpillDue()
        || (!changes.isWatched()
            && spilledBytes == 0
            && heldBytes() - heldBeforeCommand > UNWATCHED_DELETE_BYTES);
  }

  /** See {@link MvccStore#steps}. */
  long steps() {
    return steps.get();
  }

  void step() {
    steps.setRelease(steps.getPlain() + 1);
  }

  /** Begins a command; each has its own main revision (M2). */
  void beginCommand() {
    Invariant.check(!inCommand, "a command started inside another command");
    inCommand = true;
    heldBeforeCommand = heldBytes();
  }

  void endCommand(boolean changed) {
    inCommand = false;
    if (changed) {
      revision++;
    }
    stampJournal();
  }

  StateJournal journal() {
    return journal;
  }

  private void stampJournal() {
    if (!inCommand) {
      journal.stamp(revision);
    }
  }

  /** Ends an imported revision; those between it and the one before have no change. */
  void advanceTo(long importedRevision) {
    revision = importedRevision;
  }

  void compactTo(long newCompactRevision) {
    compactRevision = newCompactRevision;
  }

  void putMeta(Bytes key, Bytes value) {
    journal.meta(key, meta(key), value);
    stampJournal();
    replaceMeta(key, Optional.of(value));
  }

  void replaceMeta(Bytes key, Optional<Bytes> value) {
    long before = meta(key).map(old -> ContentHash.of(key, old)).orElse(0L);
    meta.put(key, value);
    hashed(totals.plusHash(value.map(next -> ContentHash.of(key, next)).orElse(0L) - before));
  }

  void trackSizes(@Nullable SizeListener listener) {
    sizes = listener;
    tracked = listener != null;
  }

  Optional<Bytes> meta(Bytes key) {
    var changed = meta.get(key);
    return changed == null
        ? engine.get(Family.META, MetaKeys.opaque(key)).map(Bytes::wrap)
        : changed;
  }

  void putNote(String name, Bytes value) {
    notes.put(MetaKeys.note(name), Optional.of(value));
  }

  void deleteNote(String name) {
    notes.put(MetaKeys.note(name), Optional.empty());
  }

  /** Updates the sums after a change. */
  private void hashed(StoreState.Totals next) {
    totals = next;
    windowHash = ContentHash.chain(windowHash, next.contentHash());
  }

  /** The hash of the whole state at this entry; the next window of changes begins after it. */
  StateHash takeHash(LogPosition position) {
    var hash = state(position).hash();
    windowSince = position.index();
    windowHash = 0;
    return hash;
  }

  PendingLeases leases() {
    return leases;
  }

  /** The keys of a lease, ascending, with changes of the batch. */
  Iterable<Bytes> attachedKeys(long lease) {
    long pageBytes = Math.min(spillBytes, AttachedKeys.PAGE_BYTES);
    return () ->
        new AttachedKeys(this::readStep, lease, leases.pendingAttachments(lease), pageBytes);
  }

  private EngineReader readStep() {
    step();
    return engine;
  }

  void putLease(StoredLease lease) {
    var stored = leases.find(lease.id());
    stored.ifPresent(old -> totals = totals.minus(old));
    journal.lease(lease.id(), stored, Optional.of(lease));
    stampJournal();
    hashed(totals.plus(lease));
    leases.put(lease);
  }

  void deleteLease(StoredLease lease) {
    hashed(totals.minus(lease));
    leases.delete(lease.id());
    journal.lease(lease.id(), Optional.of(lease), Optional.empty());
    stampJournal();
  }

  /** The newest version of a key, with changes of the batch. */
  Optional<VersionHead> head(Bytes key) {
    var versions = changedByKey.get(key);
    return versions == null ? committedHead(key) : headOf(versions.getLast());
  }

  private Optional<VersionHead> committedHead(Bytes key) {
    var cached = cache.head(key);
    return cached.isPresent() ? cached : StoredValues.head(engine, key);
  }

  /**
   * The newest version with its value. One from the engine is cached: a guarded update reads it for
   * its compare, its put and its event.
   */
  Optional<KeyValue> get(Bytes key) {
    if (changedByKey.containsKey(key)) {
      return head(key).map(head -> load(key, head));
    }
    var newest = cache.find(key, LatestCache.NEWEST, true);
    if (newest.isEmpty()) {
      newest =
          StoredValues.head(engine, key)
              .map(
                  head ->
                      new LatestCache.Entry(
                          head, values(LatestCache.NEWEST).loadUncached(head, true)));
    }
    newest.ifPresent(changes::wasRead);
    return newest.map(LatestCache.Entry::kv);
  }

  private static Optional<VersionHead> headOf(Version version) {
    return switch (version) {
      case Version.Put(var head, var unused) -> Optional.of(head);
      case Version.Delete unused -> Optional.empty();
    };
  }

  KeyValue load(Bytes key, VersionHead head) {
    for (var version : changedByKey.getOrDefault(key, List.of())) {
      if (version instanceof Version.Put(var own, var value) && own.equals(head)) {
        return head.with(key, value);
      }
    }
    return values(LatestCache.NEWEST).load(key, head);
  }

  private CachedValues values(long at) {
    return new CachedValues(engine, cache, at);
  }

  /** The newest visible keys without this batch. */
  VisibleKeys latestCandidates(KeyRange range) {
    return new LatestVisibleKeys(values(LatestCache.NEWEST), range);
  }

  /** The keys visible at a revision below {@link #storedRevision}. */
  VisibleKeys visibleKeysBefore(KeyRange range, long revision) {
    return new VisibleKeysAtRevision(values(revision), range);
  }

  boolean isUnchanged() {
    return changed.isEmpty();
  }

  /** The batch's versions of keys within the bounds. */
  SortedMap<Bytes, List<Version>> changed(ScanBounds bounds) {
    return bounds.to().isEmpty()
        ? changed.tailMap(bounds.from())
        : changed.subMap(bounds.from(), bounds.to());
  }

  /** Adds the next version of a key. */
  KeyValue put(Bytes key, Bytes value, long lease, int sub) {
    long main = revision + 1;
    var previous = head(key);
    long create = previous.isPresent() ? previous.get().createRevision() : main;
    long version = previous.isPresent() ? previous.get().version() + 1 : 1;
    var kv = new KeyValue(key, create, main, version, value, lease);
    put(kv, previous, sub);
    return kv;
  }

  /**
   * Adds a version as it is. It is encoded directly into the batch, where its checksum is computed.
   */
  void put(KeyValue kv, Optional<VersionHead> previous, int sub) {
    long main = kv.modRevision();
    var key = kv.key();
    int length = ChangeCodec.length(kv);
    records.reserve(Family.CHANGES, KeyCodec.REVISION_BYTES, length);
    KeyCodec.writeRevision(records.array(), records.keyAt(), main, sub);
    ChangeCodec.writePut(records.array(), records.valueAt(), kv);
    int wireBytes = length - ChangeCodec.TYPE_BYTES;
    crc.reset();
    crc.update(records.array(), records.valueAt() + ChangeCodec.TYPE_BYTES, wireBytes);
    var head =
        new VersionHead(
            main,
            sub,
            kv.createRevision(),
            kv.version(),
            kv.lease(),
            wireBytes,
            (int) crc.getValue());
    report(new Change.Put(new Revision(main, sub), kv), previous);
    previous.ifPresentOrElse(old -> totals = totals.minus(old), () -> creations.add(main, key, 1));
    hashed(totals.plus(head));
    if (sizes != null) {
      long before = previous.isPresent() ? previous.get().size(key) : SizeListener.ABSENT;
      sizes.changed(key, before, head.size(key));
    }
    writtenBytes += Footprint.of(key.length(), wireBytes);
    leases.move(key, previous.isPresent() ? previous.get().lease() : 0, kv.lease());
    remember(key, new Version.Put(head, kv.value()));
  }

  private void report(Change change, Optional<VersionHead> replaced) {
    if (spilledBytes == 0) {
      changes.add(change, replaced, changedByKey.get(change.key()));
    }
  }

  void setWatched(boolean wanted) {
    changes.setWatched(wanted);
  }

  void delete(Bytes key, VersionHead previous, int sub) {
    report(new Change.Delete(new Revision(revision + 1, sub), key), Optional.of(previous));
    subtract(key, previous);
    leases.move(key, previous.lease(), 0);
    putTombstone(key, sub);
  }

  /**
   * As {@link #delete}, but about twice as fast, because the batch cannot read the change back.
   * Only for a run of distinct keys that starts after a spill and ends with one.
   */
  void deleteBetweenSpills(Bytes key, VersionHead previous, int sub) {
    subtract(key, previous);
    writeTombstone(key, sub);
    reserveHistory(key, revision + 1, sub, 0);
    records.delete(Family.LATEST, key.toArray());
    leases.detach(key, previous.lease(), records);
    cache.remove(key, revision + 1);
    heldChanges++;
  }

  private void subtract(Bytes key, VersionHead deleted) {
    hashed(totals.minus(deleted));
    creations.add(revision + 1, key, -1);
    if (sizes != null) {
      sizes.changed(key, deleted.size(key), SizeListener.ABSENT);
    }
  }

  /**
   * Adds a deletion whose key is unknown: compaction keeps one at its own revision, and nothing
   * before it.
   */
  void putTombstone(Bytes key, int sub) {
    writeTombstone(key, sub);
    remember(key, new Version.Delete(revision + 1, sub));
  }

  private void writeTombstone(Bytes key, int sub) {
    long main = revision + 1;
    var tombstone = ChangeCodec.tombstone(key);
    records.reserve(Family.CHANGES, KeyCodec.REVISION_BYTES, ChangeCodec.length(tombstone));
    KeyCodec.writeRevision(records.array(), records.keyAt(), main, sub);
    ChangeCodec.writeDelete(records.array(), records.valueAt(), tombstone);
    writtenBytes += Footprint.ofTombstone(key.length());
  }

  private void remember(Bytes key, Version version) {
    var versions = changedByKey.computeIfAbsent(key, unused -> new ArrayList<>(1));
    if (versions.isEmpty()) {
      changed.put(key, versions);
    }
    versions.add(version);
    heldChanges++;
  }

  /**
   * Completes the batch with its indexes and log position. The indexes are written in key order, in
   * which the engine inserts faster.
   */
  EngineBatch seal(LogPosition applied) {
    Invariant.check(!inCommand, "a batch ended inside a command");
    writeIndexes();
    leases.writeRecordsTo(records);
    meta.forEach(this::writeMeta);
    notes.forEach(
        (key, note) ->
            note.ifPresentOrElse(
                value -> records.put(Family.META, key.toArray(), value.toArray()),
                () -> records.delete(Family.META, key.toArray())));
    records.put(Family.META, MetaKeys.STATE.toArray(), state(applied).encode());
    return records;
  }

  private void writeMeta(Bytes key, Optional<Bytes> value) {
    if (value.isPresent()) {
      records.put(Family.META, MetaKeys.opaque(key), value.get().toArray());
    } else {
      records.delete(Family.META, MetaKeys.opaque(key));
    }
  }

  /** The changes of keys so far, with the last committed state marked as unfinished. */
  EngineBatch sealSpill() {
    spilledBytes += heldBytes();
    writeIndexes();
    records.put(Family.META, MetaKeys.STATE.toArray(), committed.encodeUnfinished());
    return records;
  }

  /** Continues the current revision after the engine has received {@link #sealSpill}. */
  void spilled() {
    storedRevision = revision + 1;
    var unused = changes.take();
    clearKeys();
    step();
  }

  private void writeIndexes() {
    changed.forEach(this::writeHistory);
    changed.forEach(this::writeLatest);
    leases.drainAttachmentsTo(records);
  }

  /** Updates the cache, after the write and before readers see the batch. */
  void updateCache() {
    for (var change : changed.entrySet()) {
      switch (change.getValue().getLast()) {
        case Version.Put(var head, var value) -> cache.put(change.getKey(), head, value);
        case Version.Delete delete -> cache.remove(change.getKey(), delete.main());
      }
    }
  }

  /** Writes a key's versions newest first, as the engine orders them. */
  private void writeHistory(Bytes key, List<Version> versions) {
    for (var version : versions.reversed()) {
      switch (version) {
        case Version.Put(var head, var unused) -> {
          reserveHistory(key, head.main(), head.sub(), head.encodedLength());
          head.write(records.array(), records.valueAt());
        }
        case Version.Delete(long main, int sub) -> reserveHistory(key, main, sub, 0);
      }
    }
  }

  private void reserveHistory(Bytes key, long main, int sub, int valueLength) {
    records.reserve(Family.HISTORY, KeyCodec.historyKeyLength(key), valueLength);
    KeyCodec.writeHistoryKey(records.array(), records.keyAt(), key, main, sub);
  }

  private void writeLatest(Bytes key, List<Version> versions) {
    switch (versions.getLast()) {
      case Version.Put(var head, var unused) -> {
        records.reserve(Family.LATEST, key.length(), head.encodedLength());
        System.arraycopy(
            key.backingArray(),
            key.backingOffset(),
            records.array(),
            records.keyAt(),
            key.length());
        head.write(records.array(), records.valueAt());
      }
      case Version.Delete unused -> records.delete(Family.LATEST, key.toArray());
    }
  }

  StoreState state(LogPosition applied) {
    var window = new StoreState.Window(windowSince, windowHash);
    return new StoreState(
        applied, revision, compactRevision, writtenBytes, totals, window, tracked);
  }

  /** All changes of the batch, in order; none if it has spilled. The caller owns the list. */
  List<AppliedChange> takeChanges() {
    return changes.take();
  }

  /** Starts the next batch after the written state. */
  void clear(StoreState written) {
    committed = written;
    storedRevision = written.revision();
    spilledBytes = 0;
    clearKeys();
    leases.clear();
    meta.clear();
    notes.clear();
  }

  private void clearKeys() {
    records.clear();
    changed.clear();
    changedByKey = new HashMap<>(); // to clear one takes as long as its largest batch was
    heldChanges = 0;
    heldBeforeCommand = heldBytes();
  }
}
