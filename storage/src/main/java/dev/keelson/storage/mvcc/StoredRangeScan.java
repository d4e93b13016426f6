package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.storage.mvcc.RangeQuery.Projection;
import dev.keelson.storage.mvcc.RangeQuery.SortTarget;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Measures a range in the key index, which has the size of each key-value, and reads the values
 * later. In key order, it keeps the measured keys while there is spare memory, and reads the index
 * again only for the others. In other orders, it keeps a limited result that fits in one batch. The
 * result equals that of {@link RangeReader}.
 */
final class StoredRangeScan implements RangeScan {
  /** Each pass reads the whole range, so the time to sort grows with the square of its size. */
  private static final int MAX_SORT_PASSES = 32;

  private final RangeQuery query;
  private final Function<KeyRange, VisibleKeys> keys;
  private final ToLongFunction<KeyRange> counter;
  private final Supplier<KeyBatch> batches;
  private final Limits limits;
  private final Queue<KeyBatch> kept = new ArrayDeque<>();

  /** Takes the next measured key; null if that is not kept. */
  private @Nullable KeyBatch keeping;

  /** Visits the keys after the kept ones. */
  private ScanOrder order;

  private long bytes;
  private long size;
  private boolean more;
  private Bytes nextKey = Bytes.EMPTY;
  private long counted;
  private Optional<KeyRange> uncounted = Optional.empty();

  /** The keys of the result that {@link #order} has not visited yet. */
  private long unread;

  /** The memory that the keys of the result take in all passes of a sort together. */
  private long sortBytes;

  StoredRangeScan(
      RangeQuery query,
      Function<KeyRange, VisibleKeys> keys,
      ToLongFunction<KeyRange> counter,
      Supplier<KeyBatch> batches,
      Limits limits) {
    this.query = query;
    this.keys = keys;
    this.counter = counter;
    this.batches = batches;
    this.limits = limits;
    this.order = ScanOrder.of(query, keys, limits);
  }

  /**
   * Determines the size of the result; called once, before all other methods.
   *
   * @throws TooLargeException as soon as a limit is exceeded
   */
  void measure() {
    if (ScanBounds.isEmpty(query.range())) {
      return;
    }
    if (query.projection() == Projection.COUNT_ONLY) {
      uncounted = Optional.of(query.range());
      return;
    }
    try (var visible = keys.apply(query.range())) {
      keeping = query.isInKeyOrder() || query.limit() > 0 ? batches.get() : null;
      if (query.isInKeyOrder() || query.limit() <= 0) {
        measureInKeyOrder(visible);
      } else {
        measureSorted(visible);
      }
    }
    if (keeping != null && size > 0) {
      keep(keeping);
    }
  }

  /** Without a limit, the size does not depend on the order. */
  private void measureInKeyOrder(VisibleKeys visible) {
    for (; visible.next(); counted++) {
      var head = visible.head();
      if (RangeReader.passes(query.filters(), head)) {
        var key = visible.key();
        if ((query.limit() > 0 && size == query.limit()) || !add(key, head)) {
          more = true;
          limits.memory().take(key.length()); // kept as long as this scan
          nextKey = key;
          uncounted = Optional.of(ScanBounds.from(key, query.range()));
          break;
        }
      }
    }
  }

  private void measureSorted(VisibleKeys visible) {
    long matching = 0;
    for (; visible.next(); counted++) {
      if (RangeReader.passes(query.filters(), visible.head())) {
        matching++;
      }
    }
    more = matching > query.limit();
    long wanted = Math.min(matching, query.limit());
    if (wanted > 0) {
      var measuring = ScanOrder.of(query, keys, limits);
      measuring.visit(entry -> add(entry.kv().key(), entry.head()) && size < wanted);
      measuring.release();
    }
  }

  /** Adds a key to the result; false if a page must end before it. */
  private boolean add(Bytes key, VersionHead head) {
    int fieldBytes = KeyBatch.bytesOf(query, key, head);
    if (bytes + fieldBytes > limits.pageBytes() && size > 0 && query.isPage()) {
      return false;
    }
    bytes += fieldBytes;
    size++;
    if (query.target() != SortTarget.KEY) {
      boolean byValue = query.target() == SortTarget.VALUE;
      sortBytes += ReadMemory.BYTES_PER_KEY + (byValue ? head.wireBytes() : key.length());
    }
    if (bytes > limits.maxBytes() || sortBytes / MAX_SORT_PASSES > limits.sortBytes()) {
      throw new TooLargeException();
    }
    if (keeping != null && keeping.isFull(limits.batchBytes()) && !query.isInKeyOrder()) {
      keeping = null; // another order cannot continue after the kept keys
      unread = size - 1;
    } else if (keeping != null && keeping.isFull(limits.batchBytes())) {
      keep(keeping);
      if (limits.memory().couldTake(keeping.footprint())) {
        keeping = batches.get();
      } else {
        keeping = null;
        order = ScanOrder.of(query.withRange(ScanBounds.from(key, query.range())), keys, limits);
      }
    }
    if (keeping == null) {
      unread++;
    } else {
      keeping.add(key, head, fieldBytes);
    }
    return true;
  }

  private void keep(KeyBatch batch) {
    if (kept.isEmpty()) {
      reserveFor(batch); // without this memory, it is useless to measure the rest
    }
    limits.memory().take(batch.footprint());
    kept.add(batch);
  }

  private void reserveFor(KeyBatch batch) {
    limits.memory().take(batch.bytes());
    limits.memory().take(-batch.bytes());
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
    return more;
  }

  @Override
  public Bytes nextKey() {
    return nextKey;
  }

  @Override
  public long count() {
    return counted + uncounted.map(counter::applyAsLong).orElse(0L);
  }

  @Override
  public boolean hasNext() {
    return unread > 0 || !kept.isEmpty();
  }

  @Override
  public EncodedRange next() {
    if (kept.isEmpty()) {
      keep(readBatch());
    }
    var batch = kept.remove();
    reserveFor(batch);
    limits.memory().take(-batch.footprint());
    return batch;
  }

  private KeyBatch readBatch() {
    var batch = batches.get();
    order.visit(
        entry -> {
          var key = entry.kv().key();
          batch.add(key, entry.head(), KeyBatch.bytesOf(query, key, entry.head()));
          return --unread > 0 && !batch.isFull(limits.batchBytes());
        });
    Invariant.check(batch.bytes() > 0, "a range ended %d keys before its measured end", unread);
    if (unread == 0) {
      order.release();
    }
    return batch;
  }
}
