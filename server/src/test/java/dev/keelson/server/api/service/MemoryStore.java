package dev.keelson.server.api.service;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.EncodedRange;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.RangeQuery.Projection;
import dev.keelson.storage.mvcc.RangeScan;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.StoreContent;
import dev.keelson.storage.mvcc.StoredLease;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * A store of versions in memory: limit, projections and revisions, in the order of keys or values.
 */
public final class MemoryStore {
  private final TreeMap<Long, SortedMap<Bytes, KeyValue>> byRevision = new TreeMap<>();
  private final AtomicInteger openViews = new AtomicInteger();
  private final AtomicInteger viewsOpened = new AtomicInteger();
  private volatile Optional<EngineException> damage = Optional.empty();
  private long revision = 1;
  private long compactRevision = -1;

  public MemoryStore() {
    byRevision.put(1L, new TreeMap<>());
  }

  /** From now on reads find that the engine cannot be read. */
  void damage(EngineException failure) {
    damage = Optional.of(failure);
  }

  public synchronized ReadView openView() {
    openViews.incrementAndGet();
    viewsOpened.incrementAndGet();
    return new View(revision, compactRevision, byRevision.headMap(revision, true));
  }

  int openViews() {
    return openViews.get();
  }

  int viewsOpened() {
    return viewsOpened.get();
  }

  public synchronized long revision() {
    return revision;
  }

  synchronized Optional<KeyValue> put(Bytes key, Bytes value, long lease) {
    var next = new TreeMap<>(latest());
    var before = Optional.ofNullable(next.get(key));
    revision++;
    next.put(
        key,
        new KeyValue(
            key,
            before.map(KeyValue::createRevision).orElse(revision),
            revision,
            before.map(KeyValue::version).orElse(0L) + 1,
            value,
            lease));
    byRevision.put(revision, next);
    return before;
  }

  synchronized List<KeyValue> delete(KeyRange range) {
    var deleted = latest().values().stream().filter(kv -> range.contains(kv.key())).toList();
    if (!deleted.isEmpty()) {
      var next = new TreeMap<>(latest());
      deleted.forEach(kv -> next.remove(kv.key()));
      byRevision.put(++revision, next);
    }
    return deleted;
  }

  synchronized void compact(long at) {
    compactRevision = at;
  }

  synchronized long compactRevision() {
    return compactRevision;
  }

  private SortedMap<Bytes, KeyValue> latest() {
    return byRevision.lastEntry().getValue();
  }

  /** One key in each batch. Tests of streamed ranges use the real store. */
  private static final class ListScan implements RangeScan {
    private final RangeOutcome.Found all;
    private final ReadMemory memory;
    private long bytes;
    private int size;
    private int next;

    ListScan(RangeOutcome.Found all, RangeQuery query, Limits limits) {
      this.all = all;
      this.memory = limits.memory();
      boolean isPage = query.limit() > 0;
      for (; size < all.kvs().size() && (!isPage || size < query.limit()); size++) {
        if (isPage && size > 0 && bytes + batch(size).bytes() > limits.pageBytes()) {
          break;
        }
        bytes += batch(size).bytes();
      }
    }

    private EncodedRange batch(int index) {
      return EncodedRange.of(List.of(all.kvs().get(index)));
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public boolean more() {
      return size < all.kvs().size();
    }

    @Override
    public Bytes nextKey() {
      return more() ? all.kvs().get(size).key() : Bytes.EMPTY;
    }

    @Override
    public long count() {
      return all.count();
    }

    @Override
    public boolean hasNext() {
      return next < size;
    }

    @Override
    public EncodedRange next() {
      var batch = batch(next++);
      memory.take(batch.bytes());
      memory.take(-batch.bytes());
      return batch;
    }
  }

  private final class View implements ReadView {
    private final long revision;
    private final long compactRevision;
    private final SortedMap<Long, SortedMap<Bytes, KeyValue>> history;

    View(long revision, long compactRevision, SortedMap<Long, SortedMap<Bytes, KeyValue>> history) {
      this.revision = revision;
      this.compactRevision = compactRevision;
      this.history = new TreeMap<>(history);
    }

    @Override
    public long revision() {
      return revision;
    }

    @Override
    public long compactRevision() {
      return compactRevision;
    }

    @Override
    public RangeOutcome range(RangeQuery query, ReadMemory memory) {
      if (damage.isPresent()) {
        throw damage.get();
      }
      long at = query.revision() <= 0 ? revision : query.revision();
      if (at > revision) {
        return new RangeOutcome.Future(revision);
      }
      if (at < compactRevision) {
        return new RangeOutcome.Compacted(compactRevision);
      }
      var found = new ArrayList<KeyValue>();
      for (var kv : history.getOrDefault(at, new TreeMap<>()).values()) {
        if (query.range().contains(kv.key())) {
          found.add(kv);
        }
      }
      if (query.projection() == Projection.COUNT_ONLY) {
        return new RangeOutcome.Found(List.of(), false, found.size());
      }
      found.forEach(kv -> memory.take(kv.value().length()));
      if (query.target() == RangeQuery.SortTarget.VALUE) {
        found.sort(Comparator.comparing(KeyValue::value));
      }
      boolean more = query.limit() > 0 && found.size() > query.limit();
      return new RangeOutcome.Found(
          more ? found.subList(0, (int) query.limit()) : found, more, found.size());
    }

    @Override
    public RangeScan scan(RangeQuery query, RangeScan.Limits limits) {
      return new ListScan((RangeOutcome.Found) range(query.withLimit(0)), query, limits);
    }

    @Override
    public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
      range(RangeQuery.all(range)); // fails as that does
      var _ = latest().values().stream().filter(kv -> range.contains(kv.key())).allMatch(goOn);
    }

    @Override
    public Optional<StoredLease> lease(long id) {
      return Optional.empty();
    }

    @Override
    public List<Bytes> attachedKeys(long lease, ReadMemory memory) {
      return List.of();
    }

    @Override
    public StoreContent content() {
      throw new UnsupportedOperationException("nothing copies this store");
    }

    @Override
    public void close() {
      openViews.decrementAndGet();
    }
  }
}
