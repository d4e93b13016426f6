package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Consecutive keys of a {@link RangeScan}, packed into one array. Keys without values are stored as
 * they are sent. Others are stored with their heads, and {@link #writeTo} copies each value from
 * the store directly to its position in the response.
 */
final class KeyBatch implements EncodedRange {
  /** Larger arrays are expensive for the garbage collector. */
  private static final int FULL_PACKED_BYTES = 60 << 10;

  private final RangeQuery query;
  private final Supplier<CachedValues> reader;
  private final ReadScheduler scheduler;
  private byte[] packed = new byte[0];
  private int packedBytes;
  private int bytes;

  /**
   * An empty batch.
   *
   * @param reader of the view; fails once that is closed
   */
  KeyBatch(RangeQuery query, Supplier<CachedValues> reader, ReadScheduler scheduler) {
    this.query = query;
    this.reader = reader;
    this.scheduler = scheduler;
  }

  /** What a key adds to {@link #bytes}. */
  static int bytesOf(RangeQuery query, Bytes key, VersionHead head) {
    return KeyValueCodec.fieldSize(
        hasValues(query) ? head.wireBytes() : KeyValueCodec.size(withoutValue(query, key, head)));
  }

  private static boolean hasValues(RangeQuery query) {
    return query.projection() == RangeQuery.Projection.FULL;
  }

  private static KeyValue withoutValue(RangeQuery query, Bytes key, VersionHead head) {
    long lease = RangeReader.keepsLease(query) ? head.lease() : 0;
    return new KeyValue(
        key, head.createRevision(), head.main(), head.version(), Bytes.EMPTY, lease);
  }

  /** Adds a key, whose {@link #bytesOf} are given. */
  void add(Bytes key, VersionHead head, int fieldBytes) {
    bytes += fieldBytes;
    if (hasValues(query)) {
      int at = extend(Varint.size(key.length()) + key.length() + head.encodedLength());
      at = Varint.write(packed, at, key.length());
      System.arraycopy(key.backingArray(), key.backingOffset(), packed, at, key.length());
      head.write(packed, at + key.length());
    } else {
      int at = extend(fieldBytes);
      KeyValueCodec.writeField(packed, at, withoutValue(query, key, head));
    }
  }

  private int extend(int added) {
    int at = packedBytes;
    packedBytes += added;
    if (packedBytes > packed.length) {
      int grown = Math.min(packedBytes * (hasValues(query) ? 2 : 8), FULL_PACKED_BYTES + (4 << 10));
      packed = Arrays.copyOf(packed, Math.max(packedBytes, grown));
    }
    return at;
  }

  boolean isFull(int batchBytes) {
    return bytes >= batchBytes || packedBytes >= FULL_PACKED_BYTES;
  }

  /** The heap that the batch takes before its values are read. */
  int footprint() {
    return packed.length;
  }

  @Override
  public int bytes() {
    return bytes;
  }

  @Override
  public void writeTo(byte[] target, int at) {
    if (!hasValues(query)) {
      System.arraycopy(packed, 0, target, at, packedBytes);
      return;
    }
    var values = reader.get();
    var misses = new ArrayList<Runnable>();
    int next = at;
    for (var cursor = new ByteCursor(packed, 0, packedBytes); cursor.hasNext(); ) {
      var key = cursor.bytes(cursor.varint());
      var head = VersionHead.read(cursor);
      int end = next + KeyValueCodec.fieldSize(head.wireBytes());
      int start = end - head.wireBytes();
      int field = next;
      if (values.cache().encode(key, head, target, start)) {
        KeyValueCodec.beginField(target, field, head.wireBytes());
      } else {
        misses.add(
            () -> {
              values.copyUncached(head, target, start);
              KeyValueCodec.beginField(target, field, head.wireBytes());
            });
      }
      next = end;
    }
    scheduler.runAll(misses);
  }
}
