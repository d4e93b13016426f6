package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.RangeQuery.Projection;
import dev.keelson.storage.mvcc.RangeQuery.RevisionFilters;
import dev.keelson.storage.mvcc.RangeQuery.SortOrder;
import dev.keelson.storage.mvcc.RangeQuery.SortTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Counts, filters, sorts and limits the visible keys of a range (R8 to R14). Holds at most one key
 * more than it returns, within the given memory.
 */
final class RangeReader {
  static final RangeOutcome.Found NOTHING = new RangeOutcome.Found(List.of(), false, 0);

  private final RangeQuery query;
  private final ReadMemory memory;
  private final List<KeyValue> kvs = new ArrayList<>();

  private RangeReader(RangeQuery query, ReadMemory memory) {
    this.query = query;
    this.memory = memory;
  }

  static RangeOutcome.Found read(RangeQuery query, VisibleKeys visibleKeys, ReadMemory memory) {
    return read(query, visibleKeys, memory, () -> 1 + count(visibleKeys));
  }

  /**
   * As above, for a store that counts without visiting.
   *
   * @param rest counts the iterator's current key and all later ones
   */
  static RangeOutcome.Found read(
      RangeQuery query, VisibleKeys visibleKeys, ReadMemory memory, LongSupplier rest) {
    var reader = new RangeReader(query, memory);
    if (query.projection() == Projection.COUNT_ONLY) {
      return new RangeOutcome.Found(List.of(), false, visibleKeys.next() ? rest.getAsLong() : 0);
    }
    if (query.isInKeyOrder()) {
      return reader.readInKeyOrder(visibleKeys, rest);
    }
    if (sortsOnlyHead(query)) {
      return reader.readSortedHead(visibleKeys);
    }
    return reader.readSorted(visibleKeys);
  }

  /** The result for a single key, which needs no order and no limit. */
  static RangeOutcome.Found single(
      RangeQuery query, Bytes key, VersionHead head, SingleLoad load, ReadMemory memory) {
    if (query.projection() == Projection.COUNT_ONLY || !passes(query.filters(), head)) {
      return new RangeOutcome.Found(List.of(), false, 1);
    }
    memory.take(footprint(query, key, head));
    var kv = query.projection() == Projection.FULL ? load.load() : head.with(key, Bytes.EMPTY);
    return new RangeOutcome.Found(List.of(project(query, kv)), false, 1);
  }

  /** Loads the value of the single key. */
  interface SingleLoad {
    KeyValue load();
  }

  /** See {@link ReadView#walk}. */
  static void walk(VisibleKeys visibleKeys, boolean withValues, Predicate<KeyValue> goOn) {
    boolean wanted = true;
    while (wanted && visibleKeys.next()) {
      var key = visibleKeys.key();
      var head = visibleKeys.head();
      wanted = goOn.test(withValues ? visibleKeys.load(key, head) : head.with(key, Bytes.EMPTY));
    }
  }

  private static long count(VisibleKeys visibleKeys) {
    long count = 0;
    while (visibleKeys.next()) {
      count++;
    }
    return count;
  }

  private RangeOutcome.Found readInKeyOrder(VisibleKeys visibleKeys, LongSupplier rest) {
    long limit = isLimited(query) ? query.limit() : Long.MAX_VALUE;
    boolean filtered = query.filters().isActive();
    long count = 0;
    for (; visibleKeys.next(); count++) {
      if ((!filtered || passes(query.filters(), visibleKeys.head()))
          && (kvs.size() == limit || !addIfItFits(visibleKeys))) {
        return new RangeOutcome.Found(kvs, true, count + rest.getAsLong());
      }
    }
    return new RangeOutcome.Found(kvs, false, count);
  }

  /**
   * A page may be shorter than its limit, where all of it would take more memory than there is: its
   * reader goes on behind the last key. Without a limit the read fails.
   */
  private boolean addIfItFits(VisibleKeys visibleKeys) {
    var key = visibleKeys.key();
    var head = visibleKeys.head();
    long bytes = footprint(query, key, head);
    if (!kvs.isEmpty() && query.isPage() && !memory.couldTake(bytes)) {
      return false;
    }
    memory.take(bytes);
    return kvs.add(project(query, fetch(visibleKeys, key, head)));
  }

  /** Known before the load, so that a value for which there is no memory stays on the disk. */
  private static long footprint(RangeQuery query, Bytes key, VersionHead head) {
    boolean withValue = query.projection() == Projection.FULL;
    return ReadMemory.BYTES_PER_KEY + (withValue ? head.size(key) : key.length());
  }

  /** Sorts only the first limit + 1 keys (R13). */
  private RangeOutcome.Found readSortedHead(VisibleKeys visibleKeys) {
    long count = 0;
    while (visibleKeys.next()) {
      if (count++ <= query.limit()) {
        kvs.add(memory.keep(fetch(visibleKeys)));
      }
    }
    kvs.sort(order(query));
    boolean more = kvs.size() > query.limit();
    return found(more ? kvs.subList(0, (int) query.limit()) : kvs, more, count);
  }

  private RangeOutcome.Found readSorted(VisibleKeys visibleKeys) {
    return isLimited(query) ? readBest(visibleKeys) : readAllSorted(visibleKeys);
  }

  private RangeOutcome.Found readAllSorted(VisibleKeys visibleKeys) {
    long count = 0;
    while (visibleKeys.next()) {
      count++;
      if (passes(query.filters(), visibleKeys.head())) {
        kvs.add(memory.keep(fetch(visibleKeys)));
      }
    }
    kvs.sort(order(query));
    return found(kvs, false, count);
  }

  /**
   * Keeps the best keys so far in a heap whose root is the worst of them. Values are loaded at the
   * end.
   */
  private RangeOutcome.Found readBest(VisibleKeys visibleKeys) {
    var order = order(query);
    var best = new PriorityQueue<Ranked>(Comparator.comparing(Ranked::kv, order.reversed()));
    boolean byValue = query.target() == SortTarget.VALUE;
    long passed = 0;
    long count = 0;
    while (visibleKeys.next()) {
      count++;
      var head = visibleKeys.head();
      if (!passes(query.filters(), head)) {
        continue;
      }
      passed++;
      var kv = byValue ? fetch(visibleKeys) : head.with(visibleKeys.key(), Bytes.EMPTY);
      if (best.size() == query.limit()) {
        if (order.compare(kv, best.element().kv) >= 0) {
          continue;
        }
        memory.take(-ReadMemory.footprint(best.remove().kv));
      }
      best.add(new Ranked(memory.keep(kv), head));
    }
    for (var ranked : best) {
      boolean loaded = byValue || !isLoaded(query);
      kvs.add(loaded ? ranked.kv : memory.keep(visibleKeys.load(ranked.kv.key(), ranked.head)));
    }
    kvs.sort(order);
    return found(kvs, passed > query.limit(), count);
  }

  private record Ranked(KeyValue kv, VersionHead head) {}

  private RangeOutcome.Found found(List<KeyValue> sorted, boolean more, long count) {
    var projected = new ArrayList<KeyValue>(sorted.size());
    for (var kv : sorted) {
      projected.add(project(query, kv));
    }
    return new RangeOutcome.Found(projected, more, count);
  }

  private KeyValue fetch(VisibleKeys visibleKeys) {
    return fetch(visibleKeys, visibleKeys.key(), visibleKeys.head());
  }

  private KeyValue fetch(VisibleKeys visibleKeys, Bytes key, VersionHead head) {
    return isLoaded(query) ? visibleKeys.load(key, head) : head.with(key, Bytes.EMPTY);
  }

  /** Orders equal elements by key, so that a limit always leaves the same ones (R11). */
  static Comparator<KeyValue> order(RangeQuery query) {
    var ascending = ascending(query.target());
    var asked = query.order() == SortOrder.DESCEND ? ascending.reversed() : ascending;
    return asked.thenComparing(KeyValue::key);
  }

  private static Comparator<KeyValue> ascending(SortTarget target) {
    return switch (target) {
      case KEY -> Comparator.comparing(KeyValue::key);
      case VERSION -> Comparator.comparingLong(KeyValue::version);
      case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
      case MOD -> Comparator.comparingLong(KeyValue::modRevision);
      case VALUE -> Comparator.comparing(KeyValue::value);
    };
  }

  private static boolean sortsOnlyHead(RangeQuery query) {
    return query.order() == SortOrder.NONE && isLimited(query) && !query.filters().isActive();
  }

  /** How many keys from the start of the range take part in a sort (R13). */
  static long sortedKeys(RangeQuery query) {
    return sortsOnlyHead(query) && query.limit() < Long.MAX_VALUE
        ? query.limit() + 1
        : Long.MAX_VALUE;
  }

  private static boolean isLimited(RangeQuery query) {
    return query.limit() > 0;
  }

  private static boolean isLoaded(RangeQuery query) {
    return query.projection() == Projection.FULL || query.target() == SortTarget.VALUE;
  }

  /**
   * Removes what the projection leaves out. {@code keys_only} keeps the lease only if values were
   * sorted by (R14).
   */
  static KeyValue project(RangeQuery query, KeyValue kv) {
    if (query.projection() == Projection.FULL) {
      return kv;
    }
    long lease = keepsLease(query) ? kv.lease() : 0;
    // A key that was read with its value shares an array with it.
    var key = kv.value().isEmpty() ? kv.key() : Bytes.wrap(kv.key().toArray());
    return new KeyValue(
        key, kv.createRevision(), kv.modRevision(), kv.version(), Bytes.EMPTY, lease);
  }

  static boolean keepsLease(RangeQuery keysOnly) {
    return keysOnly.target() == SortTarget.VALUE;
  }

  /** Whether the key is within the filters' bounds; 0 is no bound (R10). */
  static boolean passes(RevisionFilters filters, VersionHead head) {
    return (filters.maxMod() == 0 || head.main() <= filters.maxMod())
        && (filters.minMod() == 0 || head.main() >= filters.minMod())
        && (filters.maxCreate() == 0 || head.createRevision() <= filters.maxCreate())
        && (filters.minCreate() == 0 || head.createRevision() >= filters.minCreate());
  }
}
