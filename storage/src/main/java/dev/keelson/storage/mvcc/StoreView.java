package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.storage.mvcc.engine.EngineReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** A view of a published batch. */
public final class StoreView implements ReadView {
  private final PublishedState published;
  private final LatestCache cache;
  private final OperationCounts operations;
  private final PageCounts pageCounts;
  private final StateJournal journal;
  private LongConsumer loads = unused -> {};
  private Runnable observer = () -> {};
  private boolean closed;

  /** Takes over one use of the published state. */
  StoreView(
      PublishedState published,
      LatestCache cache,
      OperationCounts operations,
      PageCounts pageCounts,
      StateJournal journal) {
    this.published = published;
    this.cache = cache;
    this.operations = operations;
    this.pageCounts = pageCounts;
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
    return read(query, memory, visibleKeys -> range(query, visibleKeys, memory));
  }

  private RangeOutcome range(RangeQuery query, VisibleKeys visibleKeys, ReadMemory memory) {
    if (!PageCounts.isPage(query) || query.range() instanceof KeyRange.Single) {
      return RangeReader.read(query, visibleKeys, memory);
    }
    long revision = query.revision() > 0 ? query.revision() : revision();
    var page = RangeReader.readHead(query, visibleKeys, memory, () -> known(query, revision));
    if (page.more()) {
      long left = page.count() - page.kvs().size();
      pageCounts.pageRead(query.range(), revision, page.kvs().getLast().key(), left);
    }
    return page;
  }

  @Override
  public Optional<EncodedRange> locate(RangeQuery query, ReadMemory memory) {
    long revision = query.revision() > 0 ? query.revision() : revision();
    boolean isKept = revision >= compactRevision() && revision <= revision();
    if (!isKept || !LocatedRange.canAnswer(query) || ScanBounds.isEmpty(query.range())) {
      return Optional.empty();
    }
    operations.ranged(1);
    var located = new LocatedRange(this::reader, cache);
    try (var visibleKeys = visibleKeys(query.range(), revision == revision(), revision)) {
      located.read(query, visibleKeys, memory, () -> known(query, revision));
    }
    if (located.more()) {
      long left = located.count() - located.size();
      pageCounts.pageRead(query.range(), revision, located.lastKey(), left);
    }
    return Optional.of(located);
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
            range -> visibleKeys(range, revision == revision(), revision),
            () -> new LocatedRange(this::reader, cache),
            limits);
    scan.measure(() -> known(query, revision));
    scan.rememberPage(pageCounts, revision);
    return scan;
  }

  /** The keys of a page's range, if they need not all be counted. */
  private OptionalLong known(RangeQuery query, long revision) {
    return pageCounts.find(
        query.range(),
        revision,
        range -> {
          try (var visibleKeys = visibleKeys(range, revision == revision(), revision)) {
            return RangeReader.count(visibleKeys);
          }
        });
  }

  @Override
  public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
    operations.ranged(1);
    if (!ScanBounds.isEmpty(range)) {
      try (var visibleKeys = visibleKeys(range, true, revision())) {
        RangeReader.walk(visibleKeys, withValues, goOn);
      }
    }
  }

  @Override
  public RangeOutcome page(RangeQuery query, long maxBytes) {
    return read(
        query,
        ReadMemory.UNBOUNDED,
        visibleKeys -> RangeReader.readPage(query, visibleKeys, maxBytes));
  }

  private RangeOutcome read(
      RangeQuery query, ReadMemory memory, Function<VisibleKeys, RangeOutcome> reading) {
    operations.ranged(1);
    long asked = query.revision();
    if (asked > revision()) {
      return new RangeOutcome.Future(revision());
    }
    if (asked > 0 && asked < compactRevision()) {
      return new RangeOutcome.Compacted(compactRevision());
    }
    if (ScanBounds.isEmpty(query.range())) {
      return RangeReader.NOTHING;
    }
    boolean latest = asked <= 0 || asked == revision();
    if (latest && query.range() instanceof KeyRange.Single(var key)) {
      return latest(query, key, memory);
    }
    try (var visibleKeys = visibleKeys(query.range(), latest, asked)) {
      return reading.apply(visibleKeys);
    }
  }

  private RangeOutcome latest(RangeQuery query, Bytes key, ReadMemory memory) {
    var reader = reader();
    var cached = cache.find(key, revision());
    if (cached.isPresent()) {
      return RangeReader.single(query, key, cached.get().head(), cached.get()::kv, memory);
    }
    var head = StoredValues.head(reader, key);
    return head.isPresent()
        ? RangeReader.single(query, key, head.get(), () -> load(reader, head.get()), memory)
        : RangeReader.NOTHING;
  }

  private KeyValue load(EngineReader reader, VersionHead head) {
    var kv = StoredValues.load(reader, head);
    cache.offer(new LatestCache.Entry(head, kv), published.cacheUpdates());
    return kv;
  }

  private VisibleKeys visibleKeys(KeyRange range, boolean latest, long revision) {
    return new ObservedKeys(
        latest
            ? new LatestVisibleKeys(reader(), cache, range)
            : new VisibleKeysAtRevision(reader(), cache, range, revision),
        observer,
        loads);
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

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      published.release();
    }
  }
}
