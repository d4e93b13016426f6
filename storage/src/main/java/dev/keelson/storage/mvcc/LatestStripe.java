package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.Arrays;
import java.util.Optional;

/** The part of the {@link LatestCache} that shares one lock. Encodes and finds its entries. */
final class LatestStripe {
  // An entry has three lengths, followed by the key, the head and the value.
  private static final int HEAD_LENGTH = CacheSegments.HEADER_BYTES;
  private static final int KEY_LENGTH = HEAD_LENGTH + Byte.BYTES;
  private static final int VALUE_LENGTH = KEY_LENGTH + Integer.BYTES;
  private static final int KEY = VALUE_LENGTH + Integer.BYTES;

  private static final int MAX_CHANGE_SLOTS = 2_048;

  /** Spare space lets the next version of a key replace this one without leaving garbage. */
  private static final int SPARE_DIVISOR = 64;

  private static final int SPARE_BYTES = 4;

  /** By hash, a revision after which none of these keys has changed. */
  private final long[] lastChanges;

  private CacheSegments segments;

  /** The key and the head of the entry that was found or written last. */
  private byte[] scratch = new byte[256];

  private long hits;
  private long misses;

  LatestStripe(long maxBytes, boolean offHeap, long revision) {
    segments = new CacheSegments(maxBytes, offHeap);
    lastChanges = new long[Integer.highestOneBit(Math.clamp(maxBytes >> 10, 1, MAX_CHANGE_SLOTS))];
    Arrays.fill(lastChanges, revision);
  }

  synchronized Optional<VersionHead> head(Bytes key, int hash) {
    return slotOf(key, hash) == CacheIndex.NONE ? Optional.empty() : Optional.of(foundHead(key));
  }

  /** See {@link LatestCache#find}. */
  synchronized Optional<LatestCache.Entry> find(Bytes key, int hash, long revision, boolean isUse) {
    int slot = slotOf(key, hash);
    var head = slot == CacheIndex.NONE ? null : foundHead(key);
    if (head == null || head.main() > revision) {
      return Optional.empty();
    }
    int address = segments.index.addressAt(slot);
    if (isUse) {
      segments.markUsed(address);
    }
    byte[] copy = Arrays.copyOf(key.toArray(), key.length() + valueLength(address));
    copyValue(address, copy, key.length());
    var value = Bytes.wrap(copy, key.length(), copy.length - key.length());
    return Optional.of(
        new LatestCache.Entry(head, head.with(Bytes.wrap(copy, 0, key.length()), value)));
  }

  /** See {@link LatestCache#encode}. */
  synchronized boolean encode(Bytes key, int hash, VersionHead head, byte[] target, int at) {
    int slot = slotOf(key, hash);
    if (slot == CacheIndex.NONE) {
      return false;
    }
    var found = new ByteCursor(scratch, key.length(), scratch.length);
    if (found.varint() != head.main() || found.varint() != head.sub()) {
      return false;
    }
    int address = segments.index.addressAt(slot);
    var kv = head.with(key, Bytes.EMPTY);
    copyValue(
        address, target, KeyValueCodec.writeAroundValue(target, at, kv, valueLength(address)));
    return true;
  }

  synchronized void put(Bytes key, int hash, VersionHead head, Bytes value) {
    lastChanges[changeSlot(hash)] = Math.max(lastChanges[changeSlot(hash)], head.main());
    int slot = slotOf(key, hash);
    if (slot == CacheIndex.NONE) {
      add(key, hash, head, value, true);
      return;
    }
    int address = segments.index.addressAt(slot);
    int size = segments.size(address);
    long needed = bytes(key, head, value);
    if (needed <= size && needed >= size - size / 4) {
      write(address, key, head, value);
    } else {
      segments.remove(slot);
      segments.shrink();
      address = add(key, hash, head, value, true);
    }
    if (address != CacheIndex.NONE) {
      segments.markUsed(address);
    }
  }

  /** See {@link LatestCache#offer}. */
  synchronized void offer(LatestCache.Entry entry, int hash, long revision, boolean isUse) {

    var key = entry.kv().key();
    if (lastChanges[changeSlot(hash)] <= revision && slotOf(key, hash) == CacheIndex.NONE) {
      misses += bytes(key, entry.head(), entry.kv().value()) <= segments.maxEntryBytes() ? 1 : 0;
      add(key, hash, entry.head(), entry.kv().value(), isUse);
    }
  }

  synchronized void remove(Bytes key, int hash, long revision) {
    lastChanges[changeSlot(hash)] = Math.max(lastChanges[changeSlot(hash)], revision);
    int slot = slotOf(key, hash);
    if (slot != CacheIndex.NONE) {
      segments.remove(slot);
      segments.shrink();
    }
  }

  synchronized CacheStats addTo(CacheStats sum) {
    return new CacheStats(
        sum.limitBytes(), sum.bytes() + segments.bytes(), sum.hits() + hits, sum.misses() + misses);
  }

  synchronized void disable() {
    segments.free();
    segments = new CacheSegments(0, false);
  }

  private int add(Bytes key, int hash, VersionHead head, Bytes value, boolean mayEvict) {
    long needed = bytes(key, head, value);
    if (needed > segments.maxEntryBytes()) {
      return CacheIndex.NONE;
    }
    long size = Math.min(needed + needed / SPARE_DIVISOR + SPARE_BYTES, segments.maxEntryBytes());
    int address = segments.add(hash, (int) size, mayEvict);
    if (address != CacheIndex.NONE) {
      write(address, key, head, value);
    }
    return address;
  }

  private static long bytes(Bytes key, VersionHead head, Bytes value) {
    return (long) KEY + key.length() + head.encodedLength() + value.length();
  }

  private void write(int address, Bytes key, VersionHead head, Bytes value) {
    int at = CacheSegments.offset(address);
    int headLength = head.encodedLength();
    int length = key.length() + headLength;
    if (scratch.length < length) {
      scratch = new byte[length];
    }
    System.arraycopy(key.backingArray(), key.backingOffset(), scratch, 0, key.length());
    head.write(scratch, key.length());
    segments
        .buffer(address)
        .put(at + HEAD_LENGTH, (byte) headLength)
        .putInt(at + KEY_LENGTH, key.length())
        .putInt(at + VALUE_LENGTH, value.length())
        .put(at + KEY, scratch, 0, length)
        .put(at + KEY + length, value.backingArray(), value.backingOffset(), value.length());
  }

  private int slotOf(Bytes key, int hash) {
    var index = segments.index;
    int first = index.firstSlot(hash);
    for (int slot = first; slot < first + CacheIndex.WAYS; slot++) {
      if (index.hashAt(slot) == hash && hasKey(index.addressAt(slot), key)) {
        return slot;
      }
    }
    return CacheIndex.NONE;
  }

  private boolean hasKey(int address, Bytes key) {
    var buffer = segments.buffer(address);
    int at = CacheSegments.offset(address);
    int length = buffer.getInt(at + KEY_LENGTH);
    buffer.get(at + KEY, scratch, 0, length + buffer.get(at + HEAD_LENGTH));
    return key.equals(Bytes.wrap(scratch, 0, length));
  }

  private VersionHead foundHead(Bytes key) {
    return VersionHead.read(new ByteCursor(scratch, key.length(), scratch.length));
  }

  private int valueLength(int address) {
    return segments.buffer(address).getInt(CacheSegments.offset(address) + VALUE_LENGTH);
  }

  private void copyValue(int address, byte[] target, int targetAt) {
    var buffer = segments.buffer(address);
    int at = CacheSegments.offset(address);
    int valueAt = at + KEY + buffer.getInt(at + KEY_LENGTH) + buffer.get(at + HEAD_LENGTH);
    buffer.get(valueAt, target, targetAt, buffer.getInt(at + VALUE_LENGTH));
    hits++;
  }

  private int changeSlot(int hash) {
    return (hash >>> Short.SIZE) & (lastChanges.length - 1);
  }
}
