package dev.keelson.etcd.store;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/**
 * Counts the keys that exist after a history of puts and deletes. It remembers 64 bits of each, at
 * 16 to 32 bytes: two keys of a billion may be taken for one, with a chance of a few percent.
 */
final class LiveKeys {
  private static final HashFunction HASH = Hashing.sipHash24();
  private static final int SMALLEST = 1024;
  private static final long FREE = 0;

  /** Open addressing with linear probing; at most half full. */
  private long[] slots = new long[SMALLEST];

  private int size;

  void put(ByteString key) {
    long hash = hash(key);
    int slot = find(hash);
    if (slots[slot] == FREE) {
      slots[slot] = hash;
      size++;
      if (size > slots.length / 2) {
        grow();
      }
    }
  }

  void delete(ByteString key) {
    int free = find(hash(key));
    if (slots[free] == FREE) {
      return;
    }
    size--;
    slots[free] = FREE;
    // Those that were pushed past the slot move back, so that they are still found.
    for (int slot = next(free); slots[slot] != FREE; slot = next(slot)) {
      long hash = slots[slot];
      slots[slot] = FREE;
      slots[find(hash)] = hash;
    }
  }

  int count() {
    return size;
  }

  private static long hash(ByteString key) {
    long hash = HASH.hashBytes(key.toByteArray()).asLong();
    return hash == FREE ? 1 : hash;
  }

  /** The slot that holds the hash, or the free one where it belongs. */
  private int find(long hash) {
    int slot = (int) hash & slots.length - 1;
    while (slots[slot] != FREE && slots[slot] != hash) {
      slot = next(slot);
    }
    return slot;
  }

  private int next(int slot) {
    return slot + 1 & slots.length - 1;
  }

  private void grow() {
    long[] former = slots;
    slots = new long[former.length * 2];
    for (long hash : former) {
      if (hash != FREE) {
        slots[find(hash)] = hash;
      }
    }
  }
}
