package dev.keelson.storage.mvcc;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a {@link LatestStripe}: segments of one size, to which entries are appended, and
 * their index. A new segment is allocated only if the others have little garbage. At the limit, the
 * oldest segment loses the entries that were not used since it was written. Not thread-safe.
 */
final class CacheSegments {
  /** An entry begins with its size, its key's hash, and whether it was used. */
  static final int HEADER_BYTES = 9;

  private static final int HASH = 4;
  private static final int USED = 8;

  // An address is the number of a segment, followed by an offset in units of the alignment.
  private static final int ALIGNMENT = 8;
  private static final int OFFSET_BITS = 15;
  private static final int MAX_SEGMENT_BYTES = ALIGNMENT << OFFSET_BITS;
  private static final long MAX_BYTES =
      (long) MAX_SEGMENT_BYTES << (Integer.SIZE - 1 - OFFSET_BITS);

  private static final int MIN_SEGMENTS = 8;

  /** Garbage is reused once it exceeds this fraction of the entries. */
  private static final int GARBAGE_DIVISOR = 5;

  /** Segments are freed once the garbage exceeds this multiple of the entries. */
  private static final int SHRINK_FACTOR = 3;

  final CacheIndex index;

  private final long maxBytes;
  private final boolean offHeap;
  private final int segmentBytes;
  private final List<@Nullable Segment> byNumber = new ArrayList<>();

  /** Entries are appended to the last one. */
  private final ArrayDeque<Segment> oldestFirst = new ArrayDeque<>();

  /** The buffers by number, which saves a read two dependent memory accesses. */
  private ByteBuffer[] buffers = new ByteBuffer[0];

  private boolean indexIsGrowing;
  private long liveBytes;
  private long garbageBytes;

  private static final class Segment {
    final int number;
    final CacheBuffer buffer;
    int end;
    int garbageBytes;

    Segment(int number, CacheBuffer buffer) {
      this.number = number;
      this.buffer = buffer;
    }

    int address(int offset) {
      return number << OFFSET_BITS | offset / ALIGNMENT;
    }
  }

  CacheSegments(long maxBytes, boolean offHeap) {
    this.maxBytes = Math.min(maxBytes, MAX_BYTES);
    this.offHeap = offHeap;
    this.segmentBytes = (int) Math.min(maxBytes / MIN_SEGMENTS, MAX_SEGMENT_BYTES);
    this.index = new CacheIndex(offHeap);
  }

  /** All memory that is allocated. */
  long bytes() {
    return (long) oldestFirst.size() * segmentBytes + index.bytes();
  }

  int maxEntryBytes() {
    return segmentBytes / 2;
  }

  ByteBuffer buffer(int address) {
    return buffers[address >>> OFFSET_BITS];
  }

  static int offset(int address) {
    return (address & ((1 << OFFSET_BITS) - 1)) * ALIGNMENT;
  }

  int size(int address) {
    return buffer(address).getInt(offset(address));
  }

  /** Lets an entry survive the next eviction from its segment. */
  void markUsed(int address) {
    buffer(address).put(offset(address) + USED, (byte) 1);
  }

  private Segment segment(int address) {
    return requireNonNull(byNumber.get(address >>> OFFSET_BITS));
  }

  /**
   * Adds an entry, of which the caller writes everything after the header.
   *
   * @return its address, or {@link CacheIndex#NONE} if that needs an eviction that is not allowed
   */
  int add(int hash, int bytes, boolean mayEvict) {
    int size = (bytes + ALIGNMENT - 1) & -ALIGNMENT;
    if (indexIsGrowing || index.isCrowded()) {
      growIndex(mayEvict);
    }
    if (!hasSpace(size) && !nextSegment(size, mayEvict)) {
      return CacheIndex.NONE;
    }
    int slot = index.freeSlot(hash);
    if (slot == CacheIndex.NONE) {
      if (!mayEvict) {
        return CacheIndex.NONE;
      }
      slot = index.firstSlot(hash) + Math.floorMod(hash, CacheIndex.WAYS - 1);
      remove(slot);
    }
    return append(slot, hash, size);
  }

  /** Both tables exist during the copy. A full cache frees one segment with each call. */
  private void growIndex(boolean mayEvict) {
    if (bytes() + 2 * index.bytes() <= maxBytes) {
      index.grow();
      indexIsGrowing = false;
    } else if (mayEvict && index.bytes() < maxBytes / MIN_SEGMENTS / 2) {
      var oldest = oldestFirst.getFirst();
      drain(oldest, true, 0);
      release(oldest);
      indexIsGrowing = true;
    }
  }

  private boolean hasSpace(int size) {
    return !oldestFirst.isEmpty() && oldestFirst.getLast().end + size <= segmentBytes;
  }

  private int append(int slot, int hash, int size) {
    var last = oldestFirst.getLast();
    int at = last.end;
    last.buffer.bytes().putInt(at, size).putInt(at + HASH, hash).put(at + USED, (byte) 0);
    last.end += size;
    liveBytes += size;
    index.fill(slot, hash, last.address(at));
    return last.address(at);
  }

  void remove(int slot) {
    int address = index.addressAt(slot);
    int size = size(address);
    index.clear(slot);
    segment(address).garbageBytes += size;
    garbageBytes += size;
    liveBytes -= size;
  }

  private boolean nextSegment(int size, boolean mayEvict) {
    boolean hasGarbage = garbageBytes > Math.max(liveBytes / GARBAGE_DIVISOR, size);
    var reusable = hasGarbage ? emptiest() : null;
    if (reusable != null && reusable.end - reusable.garbageBytes + size <= segmentBytes) {
      reuse(reusable, drain(reusable, false, segmentBytes));
    } else if (bytes() + segmentBytes <= maxBytes) {
      allocate();
    } else if (mayEvict && !oldestFirst.isEmpty()) {
      var oldest = oldestFirst.getFirst();
      reuse(oldest, drain(oldest, true, segmentBytes - Math.max(size, segmentBytes / 8)));
    }
    return hasSpace(size);
  }

  private void allocate() {
    int number = byNumber.size() == oldestFirst.size() ? byNumber.size() : byNumber.indexOf(null);
    var segment = new Segment(number, CacheBuffer.allocate(segmentBytes, offHeap));
    if (number == byNumber.size()) {
      byNumber.add(segment);
    } else {
      byNumber.set(number, segment);
    }
    if (number == buffers.length) {
      buffers = Arrays.copyOf(buffers, 2 * number + 1);
    }
    buffers[number] = segment.buffer.bytes();
    oldestFirst.add(segment);
  }

  /** Frees a segment if deletions have left much garbage. */
  void shrink() {
    if (garbageBytes > SHRINK_FACTOR * liveBytes + 2L * segmentBytes) {
      var emptiest = emptiest();
      var kept = drain(emptiest, false, segmentBytes);
      if (hasSpace(kept.remaining())) {
        release(emptiest);
        appendAll(kept);
      } else {
        reuse(emptiest, kept);
      }
    }
  }

  private Segment emptiest() {
    var found = oldestFirst.getFirst();
    for (var segment : oldestFirst) {
      found = segment.garbageBytes > found.garbageBytes ? segment : found;
    }
    return found;
  }

  /** Removes a segment with its entries, and returns a copy of those to keep. */
  private ByteBuffer drain(Segment segment, boolean onlyUsed, int maxKeptBytes) {
    var source = segment.buffer.bytes();
    var kept = ByteBuffer.allocate(0);
    int capacity = Math.min(maxKeptBytes, segment.end - segment.garbageBytes);
    for (int at = 0; segment.garbageBytes < segment.end; at += source.getInt(at)) {
      int slot = index.slotOf(source.getInt(at + HASH), segment.address(at));
      if (slot == CacheIndex.NONE) {
        continue;
      }
      remove(slot);
      int size = source.getInt(at);
      int to = kept.position();
      if ((!onlyUsed || source.get(at + USED) != 0) && to + size <= capacity) {
        kept = to == 0 ? ByteBuffer.allocate(capacity).order(source.order()) : kept;
        kept.put(to, source, at, size).position(to + size);
        if (onlyUsed) {
          kept.put(to + USED, (byte) 0);
        }
      }
    }
    oldestFirst.remove(segment);
    garbageBytes -= segment.garbageBytes;
    segment.garbageBytes = 0;
    segment.end = 0;
    return kept.flip();
  }

  private void reuse(Segment drained, ByteBuffer kept) {
    oldestFirst.add(drained);
    appendAll(kept);
  }

  /** Each entry finds the slot that it had before. */
  private void appendAll(ByteBuffer kept) {
    for (int at = 0; at < kept.limit(); at += kept.getInt(at)) {
      int hash = kept.getInt(at + HASH);
      int address = append(index.freeSlot(hash), hash, kept.getInt(at));
      buffer(address).put(offset(address), kept, at, kept.getInt(at));
    }
  }

  private void release(Segment drained) {
    byNumber.set(drained.number, null);
    buffers[drained.number] = ByteBuffer.allocate(0);
    drained.buffer.free();
  }

  /** No method may be called afterwards. */
  void free() {
    oldestFirst.forEach(segment -> segment.buffer.free());
    index.free();
  }
}
