package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A view of a published batch. */
public final class StoreView implements ReadView {
  private final PublishedState published;
  private final LatestCache cache;
  private final OperationCounts operations;
  private final KeyCounts counts;
  private final StateJournal journal;
  private LongConsumer loads = unused -> {};
  private Runnable observer = () -> {};
  private ReadScheduler scheduler = ReadScheduler.SEQUENTIAL;
  private @Nullable HistoryLookup history;
  private BooleanSupplier mayReadDisk = () -> true;
  private boolean closed;

  /** Takes over one use of the published state. */
  StoreView(
      PublishedState published,
      LatestCache cache,
      OperationCounts operations,
      KeyCounts counts,
      StateJournal journal) {
    this.published = published;
    this.cache = cache;
    this.operations = operations;
    this.counts = counts;
    this.journal = journal;
  }

  @Override
  public long revision() {
    return published.state().revision();
  }

  @Override
  public long compactRevision() {
    return published.state().compactRevision();
  }

  EngineReader reader() {
    Invariant.check(!closed, "cannot read from a closed view");
    return published.snapshot();
  }

  @Override
  public RangeOutcome range(RangeQuery query, ReadMemory memory) {
    var outcome = read(query, memory);
    operations.ranged(1); // an interrupted read is repeated
    return outcome;
  }

  private RangeOutcome read(RangeQuery query, ReadMemory memory) {
    long revision = query.revision() > 0 ? query.revision() : revision();
    if (revision > revision()) {
      return new RangeOutcome.Future(revision());
    }
    if (revision < compactRevision()) {
      return new RangeOutcome.Compacted(compactRevision());
    }
    if (ScanBounds.isEmpty(query.range())) {
      return RangeReader.NOTHING;
    }
    if (query.range() instanceof KeyRange.Single(var key)) {
      var values = values(revision);
      var cached = cache.find(key, revision, true);
      if (cached.isPresent()) {
        return RangeReader.single(query, key, cached.get().head(), cached.get()::kv, memory);
      }
      if (revision == revision()) {
        return uncached(query, key, values, memory);
      }
    }
    if (!mayReadDisk.getAsBoolean()) {
      throw new CacheMissException();
    }
    try (var visible = visibleKeys(query.range(), revision)) {
      return RangeReader.read(
          query,
          visible,
          memory,
          () -> count(ScanBounds.from(visible.key(), query.range()), revision));
    }
  }

  @Override
  public RangeScan scan(RangeQuery query, RangeScan.Limits limits) {
    long revision = query.revision() > 0 ? query.revision() : revision();
    Invariant.check(
        revision >= compactRevision() && revision <= revision(),
        "cannot scan revision %d",
        revision);
    operations.ranged(1);
    var scan =
        new StoredRangeScan(
            query,
            range -> visibleKeys(range, revision),
            range -> count(range, revision),
            () -> new KeyBatch(query, () -> values(revision), scheduler),
            limits);
    scan.measure();
    return scan;
  }

  private long count(KeyRange range, long revision) {
    long storeKeys = published.state().totals().keys();
    return counts.count(range, revision, storeKeys, part -> visibleKeys(part, revision));
  }

  @Override
  public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
    operations.ranged(1);
    if (!ScanBounds.isEmpty(range)) {
      try (var visibleKeys = visibleKeys(range, revision())) {
        RangeReader.walk(visibleKeys, withValues, goOn);
      }
    }
  }

  private RangeOutcome uncached(
      RangeQuery query, Bytes key, CachedValues values, ReadMemory memory) {
    if (!mayReadDisk.getAsBoolean()) {
      if (values.engine().mayExist(Family.LATEST, key.toArray())) {
        throw new CacheMissException();
      }
      return RangeReader.NOTHING;
    }
    var head = StoredValues.head(values.engine(), key);
    return head.isPresent()
        ? RangeReader.single(
            query, key, head.get(), () -> values.loadUncached(head.get(), true), memory)
        : RangeReader.NOTHING;
  }

  private CachedValues values(long revision) {
    return new CachedValues(reader(), cache, revision);
  }

  private VisibleKeys visibleKeys(KeyRange range, long revision) {
    var keys =
        revision == revision()
            ? new LatestVisibleKeys(values(revision), range)
            : earlierKeys(range, revision);
    return new ObservedKeys(keys, observer, loads);
  }

  private VisibleKeys earlierKeys(KeyRange range, long revision) {
    if (revision() - revision <= RecentVisibleKeys.MAX_REVISIONS
        && !(range instanceof KeyRange.Single)) {
      var deleted = counts.creations().deleted(ScanBounds.latest(range), revision, revision());
      if (deleted.isPresent()) {
        return new RecentVisibleKeys(values(revision), range, deleted.get());
      }
    }
    return new VisibleKeysAtRevision(values(revision), range);
  }

  @Override
  public void readDiskOnlyIf(BooleanSupplier allowed) {
    mayReadDisk = allowed;
  }

  @Override
  public void scheduleReads(ReadScheduler newScheduler) {
    scheduler = newScheduler;
  }

  @Override
  public void observeScans(Runnable newObserver) {
    observer = newObserver;
  }

  @Override
  public void observeLoads(LongConsumer newObserver) {
    loads = newObserver;
  }

  @Override
  public Optional<StoredLease> lease(long id) {
    return PendingLeases.stored(reader(), id);
  }

  @Override
  public List<Bytes> attachedKeys(long lease, ReadMemory memory) {
    return PendingLeases.storedKeys(reader(), lease, memory);
  }

  @Override
  public Iterable<Bytes> attachedKeys(long lease) {
    return () -> new AttachedKeys(this::reader, lease, Map.of(), AttachedKeys.PAGE_BYTES);
  }

  @Override
  public StoreContent content() {
    return new StoreContent(reader(), published.state(), journal);
  }

  /**
   * The changes of the revisions {@code [from, to]} in order, complete only from C on (C5).
   *
   * @throws dev.keelson.raft.InvariantViolation if {@code from} lies below {@link #compactRevision}
   */
  public ChangeLog changes(long from, long to) {
    return changes(new Revision(from, 0), to);
  }

  /** The same from a change within a revision. */
  public ChangeLog changes(Revision from, long to) {
    Invariant.check(
        from.main() >= compactRevision(),
        "cannot read changes from revision %d: compacted to %d",
        from.main(),
        compactRevision());
    return new ChangeLog(reader(), from, Math.min(to, revision()));
  }

  /** The key at the revision before a change; empty if it was absent, or is compacted (W10). */
  public Optional<KeyValue> before(Change change) {
    long revision = change.revision().main() - 1;
    Invariant.check(revision <= revision(), "a change is newer than the view");
    if (revision < compactRevision()) {
      return Optional.empty();
    }
    var reader = reader();
    if (history == null) {
      history = new HistoryLookup(reader);
    }
    return history.at(change.key(), revision).map(head -> StoredValues.load(reader, head));
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      if (history != null) {
        history.close();
      }
      published.release();
    }
  }
}
