package dev.keelson.storage.mvcc;

/**
 * Maps the hashes of keys to the addresses of their entries in a {@link LatestStripe}. A hash has a
 * fixed number of possible slots, so colliding keys cause misses instead of long searches. Not
 * thread-safe.
 */
final class CacheIndex {
  static final int WAYS = 16;
  static final int NONE = -1;

  private static final int MAX_SLOTS = 1 << 27;

  /** A smaller table stays in the heap, so that an empty store needs no native memory. */
  private static final int MIN_OFF_HEAP_BYTES = 64 << 10;

  private final boolean offHeap;

  /** A slot has the hash, which is never 0, in its high half, and the address in its low half. */
  private CacheBuffer table = CacheBuffer.allocate(WAYS * Long.BYTES, false);

  private int slots = WAYS;
  private int used;

  CacheIndex(boolean offHeap) {
    this.offHeap = offHeap;
  }

  long bytes() {
    return (long) slots * Long.BYTES;
  }

  int firstSlot(int hash) {
    return hash & (slots - WAYS);
  }

  int hashAt(int slot) {
    return (int) (table.bytes().getLong(slot * Long.BYTES) >>> Integer.SIZE);
  }

  int addressAt(int slot) {
    return (int) table.bytes().getLong(slot * Long.BYTES);
  }

  /** The slot that refers to this address, or {@link #NONE}. */
  int slotOf(int hash, int address) {
    return search(hash, pack(hash, address));
  }

  /** An unused slot for this hash, or {@link #NONE}. */
  int freeSlot(int hash) {
    return search(hash, 0);
  }

  private int search(int hash, long content) {
    int first = firstSlot(hash);
    for (int slot = first; slot < first + WAYS; slot++) {
      if (table.bytes().getLong(slot * Long.BYTES) == content) {
        return slot;
      }
    }
    return NONE;
  }

  void fill(int slot, int hash, int address) {
    table.bytes().putLong(slot * Long.BYTES, pack(hash, address));
    used++;
  }

  void clear(int slot) {
    table.bytes().putLong(slot * Long.BYTES, 0);
    used--;
  }

  /** At this load, about one key in a thousand finds no free slot. */
  boolean isCrowded() {
    return used >= slots / 2 && slots < MAX_SLOTS;
  }

  /** Doubles the table, which changes the numbers of the slots. */
  void grow() {
    var old = table;
    int size = 2 * slots * Long.BYTES;
    table = CacheBuffer.allocate(size, offHeap && size >= MIN_OFF_HEAP_BYTES);
    slots *= 2;
    for (int at = 0; at < old.bytes().capacity(); at += Long.BYTES) {
      long content = old.bytes().getLong(at);
      if (content != 0) {
        int slot = firstSlot((int) (content >>> Integer.SIZE)) + at / Long.BYTES % WAYS;
        table.bytes().putLong(slot * Long.BYTES, content);
      }
    }
    old.free();
  }

  void free() {
    table.free();
  }

  private static long pack(int hash, int address) {
    return (long) hash << Integer.SIZE | Integer.toUnsignedLong(address);
  }
}
