package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.storage.mvcc.RangeQuery.Projection;
import dev.keelson.storage.mvcc.RangeQuery.SortOrder;
import dev.keelson.storage.mvcc.RangeQuery.SortTarget;
import dev.keelson.storage.mvcc.ScanOrder.Entry;
import java.util.ArrayList;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Reads a range twice: first the index, which has the size of each key-value, and then the values.
 * The result equals that of {@link RangeReader}.
 */
final class StoredRangeScan implements RangeScan {
  /** Each pass reads the whole range, so the time to sort grows with the square of its size. */
  private static final int MAX_SORT_PASSES = 32;

  private final RangeQuery query;
  private final Function<KeyRange, VisibleKeys> keys;
  private final Supplier<LocatedRange> batches;
  private final Limits limits;
  private final ScanOrder order;
  private long bytes;
  private boolean more;
  private long count;
  private Bytes lastKey = Bytes.EMPTY;

  /** The key-values of the result that were not returned yet. */
  private long left;

  /** The memory that the keys of the result take in all passes of a sort together. */
  private long sortBytes;

  private long batchBytes;

  StoredRangeScan(
      RangeQuery query,
      Function<KeyRange, VisibleKeys> keys,
      Supplier<LocatedRange> batches,
      Limits limits) {
    this.query = query;
    this.keys = keys;
    this.batches = batches;
    this.limits = limits;
    this.order = ScanOrder.of(query, keys, limits);
  }

  /**
   * Determines the size of the result; called once, before all other methods.
   *
   * @param known the number of keys in the range of a page, if they need not be counted
   * @throws TooLargeException as soon as a limit is exceeded
   */
  void measure(Supplier<OptionalLong> known) {
    if (ScanBounds.isEmpty(query.range())) {
      return;
    }
    boolean inKeyOrder = query.target() == SortTarget.KEY && query.order() != SortOrder.DESCEND;
    try (var visible = keys.apply(query.range())) {
      if (query.projection() == Projection.COUNT_ONLY) {
        count = RangeReader.count(visible);
      } else if (inKeyOrder || query.limit() <= 0) {
        measureInKeyOrder(visible, known);
      } else {
        measureSorted(visible);
      }
    }
  }

  /** Without a limit, the size does not depend on the order. */
  private void measureInKeyOrder(VisibleKeys visible, Supplier<OptionalLong> known) {
    while (!more && visible.next()) {
      count++;
      var head = visible.head();
      if (RangeReader.passes(query.filters(), head)) {
        more = (query.limit() > 0 && left == query.limit()) || !add(visible::key, head);
      }
    }
    if (more) {
      count = known.get().orElseGet(() -> count + RangeReader.count(visible));
    }
  }

  private void measureSorted(VisibleKeys visible) {
    long matching = 0;
    while (visible.next()) {
      count++;
      if (RangeReader.passes(query.filters(), visible.head())) {
        matching++;
      }
    }
    more = matching > query.limit();
    long wanted = Math.min(matching, query.limit());
    if (wanted > 0) {
      var measuring = ScanOrder.of(query, keys, limits);
      measuring.visit(entry -> add(entry.kv()::key, entry.head()) && left < wanted);
      measuring.release();
    }
  }

  /**
   * Adds a key to the result; false if a page must end before it.
   *
   * @param key costs a call into the engine, and most ranges are measured without it
   */
  private boolean add(Supplier<Bytes> key, VersionHead head) {
    int size =
        query.projection() == Projection.FULL
            ? head.wireBytes()
            : KeyValueCodec.size(RangeReader.project(query, head.with(key.get(), Bytes.EMPTY)));
    long total = bytes + 1 + Varint.size(size) + size;
    if (total > limits.maxBytes()) {
      if (left > 0 && PageCounts.isPage(query)) {
        return false;
      }
      throw new TooLargeException();
    }
    if (query.target() != SortTarget.KEY) {
      boolean byValue = query.target() == SortTarget.VALUE;
      sortBytes += ReadMemory.BYTES_PER_KEY + (byValue ? head.wireBytes() : key.get().length());
      if (sortBytes / MAX_SORT_PASSES > limits.sortBytes()) {
        throw new TooLargeException();
      }
    }
    bytes = total;
    if (PageCounts.isPage(query)) {
      lastKey = key.get();
    }
    left++;
    return true;
  }

  /** Lets the next page skip counting; called before the first batch is read. */
  void rememberPage(PageCounts pageCounts, long revision) {
    if (more && PageCounts.isPage(query)) {
      pageCounts.pageRead(query.range(), revision, lastKey, count - left);
    }
    lastKey = Bytes.EMPTY;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public boolean more() {
    return more;
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public boolean hasNext() {
    return left > 0;
  }

  @Override
  public EncodedRange next(long maxBytes) {
    if (query.projection() == Projection.FULL && query.target() != SortTarget.VALUE) {
      var located = batches.get();
      readBatch(
          maxBytes,
          entry -> {
            located.add(entry.kv().key(), entry.head());
            return (long) ReadMemory.BYTES_PER_KEY + entry.head().wireBytes();
          });
      return located;
    }
    var loaded = new ArrayList<KeyValue>();
    readBatch(
        maxBytes,
        entry -> {
          loaded.add(RangeReader.project(query, entry.kv()));
          return ReadMemory.footprint(loaded.getLast());
        });
    return EncodedRange.of(new RangeOutcome.Found(loaded, false, 0));
  }

  /**
   * Visits the keys of one batch.
   *
   * @param add returns the memory that the key-value takes
   */
  private void readBatch(long maxBytes, ToLongFunction<Entry> add) {
    batchBytes = 0;
    order.visit(
        entry -> {
          long taken = add.applyAsLong(entry);
          limits.memory().take(taken);
          batchBytes += taken;
          return --left > 0 && batchBytes < maxBytes;
        });
    Invariant.check(batchBytes > 0, "a range ended %d keys before its measured end", left);
    limits.memory().take(-batchBytes);
    if (left == 0) {
      order.release();
    }
  }
}
