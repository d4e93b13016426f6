package dev.keelson.storage.mvcc;

/**
 * Accounts for the memory of what a read returns: a range may be larger than the heap. Not
 * thread-safe.
 */
@FunctionalInterface
public interface ReadMemory {
  /** The heap that a key takes beside its bytes, in the result and in the message made of it. */
  int BYTES_PER_KEY = 256;

  /** For queries whose results are bounded otherwise. */
  ReadMemory UNBOUNDED = unused -> {};

  /**
   * Adds bytes that the read keeps; releases them if negative. Throws an exception that the caller
   * of the read understands if the memory is exhausted, which ends the read.
   */
  void take(long bytes);

  /** Whether the read should take so much more for something that it can do without. */
  default boolean couldTake(long bytes) {
    return true;
  }

  /** As {@link #take(long)}, for all bytes of a key-value. */
  default KeyValue keep(KeyValue kv) {
    take(footprint(kv));
    return kv;
  }

  static long footprint(KeyValue kv) {
    return (long) BYTES_PER_KEY + kv.key().length() + kv.value().length();
  }
}
