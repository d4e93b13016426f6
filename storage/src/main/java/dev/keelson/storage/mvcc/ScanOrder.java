package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.RangeQuery.SortOrder;
import dev.keelson.storage.mvcc.RangeQuery.SortTarget;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits the keys that pass a query's filters in the query's order, within bounded memory. No
 * engine iterator stays open between two visits, because it would pin files and memtables.
 */
abstract sealed class ScanOrder {
  final RangeQuery query;
  final Function<KeyRange, VisibleKeys> keys;
  final RangeScan.Limits limits;

  /**
   * A visible key.
   *
   * @param kv has a value only if the query sorts by value
   */
  record Entry(KeyValue kv, VersionHead head) {
    static Entry at(VisibleKeys visible, VersionHead head, RangeQuery query) {
      var key = visible.key();
      boolean byValue = query.target() == SortTarget.VALUE;
      return new Entry(byValue ? visible.load(key, head) : head.with(key, Bytes.EMPTY), head);
    }

    long footprint() {
      return ReadMemory.footprint(kv);
    }
  }

  private ScanOrder(
      RangeQuery query, Function<KeyRange, VisibleKeys> keys, RangeScan.Limits limits) {
    this.query = query;
    this.keys = keys;
    this.limits = limits;
  }

  static ScanOrder of(
      RangeQuery query, Function<KeyRange, VisibleKeys> keys, RangeScan.Limits limits) {
    if (query.target() != SortTarget.KEY) {
      return new Selection(query, keys, limits);
    }
    return query.order() == SortOrder.DESCEND
        ? new Descending(query, keys, limits)
        : new Ascending(query, keys, limits);
  }

  /** Continues after the last visited key, until the visitor returns false or the keys end. */
  abstract void visit(Predicate<Entry> visitor);

  /** Returns the memory of the keys that were not visited. */
  void release() {}

  /** Visits matching keys in key order, among the first {@code most} keys of a range. */
  final void walk(KeyRange range, long most, Predicate<Entry> visitor) {
    if (ScanBounds.isEmpty(range)) {
      return;
    }
    try (var visible = keys.apply(range)) {
      for (long seen = 0; seen < most && visible.next(); seen++) {
        var head = visible.head();
        if (RangeReader.passes(query.filters(), head)
            && !visitor.test(Entry.at(visible, head, query))) {
          return;
        }
      }
    }
  }

  private static final class Ascending extends ScanOrder {
    private @Nullable Bytes last;

    Ascending(RangeQuery query, Function<KeyRange, VisibleKeys> keys, RangeScan.Limits limits) {
      super(query, keys, limits);
    }

    @Override
    void visit(Predicate<Entry> visitor) {
      var rest =
          last == null ? query.range() : ScanBounds.from(ScanBounds.after(last), query.range());
      walk(
          rest,
          Long.MAX_VALUE,
          entry -> {
            last = entry.kv().key();
            return visitor.test(entry);
          });
    }
  }

  /** An order whose keys are collected in batches. */
  private abstract static sealed class Batched extends ScanOrder {
    final Deque<Entry> batch = new ArrayDeque<>();

    Batched(RangeQuery query, Function<KeyRange, VisibleKeys> keys, RangeScan.Limits limits) {
      super(query, keys, limits);
    }

    /** Collects and charges the next batch, which stays empty at the end. */
    abstract void fill();

    @Override
    final void visit(Predicate<Entry> visitor) {
      Entry entry;
      do {
        if (batch.isEmpty()) {
          fill();
        }
        entry = batch.poll();
        if (entry == null) {
          return;
        }
        limits.memory().take(-entry.footprint());
      } while (visitor.test(entry));
    }

    @Override
    void release() {
      batch.forEach(entry -> limits.memory().take(-entry.footprint()));
      batch.clear();
    }
  }

  /** Divides the range into blocks, and reverses one block at a time. */
  private static final class Descending extends Batched {
    /** Blocks are smaller than the passes of a sort, since more of them cost no extra time. */
    private static final int BLOCKS_PER_PASS = 16;

    /** The first keys of the blocks that were not read yet, greatest first. */
    private final Deque<Bytes> starts = new ArrayDeque<>();

    private Bytes end;
    private boolean divided;
    private long blockBytesLeft;

    Descending(RangeQuery query, Function<KeyRange, VisibleKeys> keys, RangeScan.Limits limits) {
      super(query, keys, limits);
      this.end = ScanBounds.latest(query.range()).to();
    }

    @Override
    void fill() {
      if (!divided) {
        divided = true;
        walk(query.range(), Long.MAX_VALUE, this::divide);
      }
      var start = starts.poll();
      if (start != null) {
        limits.memory().take(-start.length());
        walk(ScanBounds.between(start, end), Long.MAX_VALUE, this::collect);
        end = start;
      }
    }

    private boolean divide(Entry entry) {
      if (blockBytesLeft <= 0) {
        limits.memory().take(entry.kv().key().length());
        starts.push(entry.kv().key());
        blockBytesLeft = limits.sortBytes() / BLOCKS_PER_PASS;
      }
      blockBytesLeft -= entry.footprint();
      return true;
    }

    private boolean collect(Entry entry) {
      limits.memory().take(entry.footprint());
      batch.push(entry);
      return true;
    }

    @Override
    void release() {
      super.release();
      starts.forEach(start -> limits.memory().take(-start.length()));
      starts.clear();
    }
  }

  /** Each pass over the range selects the first keys that follow those of the previous pass. */
  private static final class Selection extends Batched {
    private final Comparator<KeyValue> order;
    private final PriorityQueue<Entry> worstFirst;
    private long wanted;
    private long heldBytes;

    /** The last key of the previous pass. */
    private @Nullable KeyValue after;

    /** The first key that this pass has dropped: no later key may be selected. */
    private @Nullable KeyValue dropped;

    Selection(RangeQuery query, Function<KeyRange, VisibleKeys> keys, RangeScan.Limits limits) {
      super(query, keys, limits);
      this.order = RangeReader.order(query);
      this.worstFirst = new PriorityQueue<>(Comparator.comparing(Entry::kv, order.reversed()));
      this.wanted = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
    }

    @Override
    void fill() {
      dropped = null;
      heldBytes = 0;
      walk(query.range(), RangeReader.sortedKeys(query), this::offer);
      wanted -= worstFirst.size();
      if (!worstFirst.isEmpty()) {
        after = worstFirst.element().kv();
      }
      while (!worstFirst.isEmpty()) {
        batch.push(worstFirst.remove());
      }
    }

    private boolean offer(Entry entry) {
      if ((after != null && order.compare(entry.kv(), after) <= 0)
          || (dropped != null && order.compare(entry.kv(), dropped) >= 0)) {
        return true;
      }
      hold(entry.footprint());
      worstFirst.add(entry);
      while (worstFirst.size() > wanted
          || (heldBytes > limits.sortBytes() && worstFirst.size() > 1)) {
        var worst = worstFirst.remove();
        hold(-worst.footprint());
        dropped = worst.kv();
      }
      return true;
    }

    private void hold(long bytes) {
      heldBytes += bytes;
      limits.memory().take(bytes);
    }
  }
}
