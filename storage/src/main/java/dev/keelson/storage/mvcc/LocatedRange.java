package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineReader;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The keys of a range with the versions that they have, but without values. Each value is read when
 * it is encoded, so that a list of many megabytes never lies on the heap.
 */
final class LocatedRange implements EncodedRange {
  private final Supplier<EngineReader> reader;
  private final LatestCache cache;
  private final List<Bytes> keys = new ArrayList<>();
  private final List<VersionHead> heads = new ArrayList<>();
  private boolean more;
  private long count;

  /**
   * An empty range.
   *
   * @param reader of the view; fails once that is closed
   */
  LocatedRange(Supplier<EngineReader> reader, LatestCache cache) {
    this.reader = reader;
    this.cache = cache;
  }

  /** Whether the query asks for whole key-values of many keys, in key order. */
  static boolean canAnswer(RangeQuery query) {
    return query.isPlain()
        && query.projection() == RangeQuery.Projection.FULL
        && !(query.range() instanceof KeyRange.Single);
  }

  /**
   * Takes the first keys, as {@link RangeReader#readHead} does.
   *
   * @param memory is charged with the values too, as their encoding will take as much
   * @param known the keys of the range, if that is known
   */
  void read(
      RangeQuery query, VisibleKeys visibleKeys, ReadMemory memory, Supplier<OptionalLong> known) {
    while (!more && visibleKeys.next()) {
      count++;
      more = !add(query.limit(), visibleKeys, memory);
    }
    if (more) {
      count = known.get().orElseGet(() -> count + RangeReader.count(visibleKeys));
    }
  }

  private boolean add(long limit, VisibleKeys visibleKeys, ReadMemory memory) {
    if (limit > 0 && keys.size() >= limit) {
      return false;
    }
    var head = visibleKeys.head();
    long bytes = (long) ReadMemory.BYTES_PER_KEY + head.wireBytes();
    if (limit > 0 && !keys.isEmpty() && !memory.couldTake(bytes)) {
      return false; // a shorter page, whose reader goes on behind the last key
    }
    memory.take(bytes);
    add(visibleKeys.key(), head);
    return true;
  }

  void add(Bytes key, VersionHead head) {
    keys.add(key);
    heads.add(head);
  }

  /** Of a range that is not empty. */
  Bytes lastKey() {
    return keys.getLast();
  }

  @Override
  public int size() {
    return keys.size();
  }

  @Override
  public int wireBytes(int index) {
    return heads.get(index).wireBytes();
  }

  @Override
  public void encode(int index, byte[] target, int at) {
    var head = heads.get(index);
    if (!cache.encode(keys.get(index), head, target, at)) {
      ChangeCodec.copyWire(StoredValues.change(reader.get(), head), target, at);
    }
  }

  @Override
  public boolean more() {
    return more;
  }

  @Override
  public long count() {
    return count;
  }
}
