package dev.keelson.storage.mvcc;

/**
 * Limits on the store's memory and background work.
 *
 * @param compactionBatchChanges the work for one engine write of the compactor, in changes
 * @param compactionPauseMillis between two such writes
 * @param compactionHashMaxBytes a finished compaction keeps its hash (C13) only while all versions
 *     take no more than this, since hashing reads them all; 0 for never
 * @param cacheBytes the limit of the value cache
 * @param spillBytes heap for the changes of one command; a larger command is written in parts
 * @param spanKeys the fewest keys for which a count is remembered
 * @param offHeapCache whether the value cache is outside the heap
 */
public record MvccConfig(
    int compactionBatchChanges,
    long compactionPauseMillis,
    long compactionHashMaxBytes,
    long cacheBytes,
    long spillBytes,
    int spanKeys,
    boolean offHeapCache) {
  /** About 8,000 deleted keys. */
  private static final long SPILL_BYTES = 4L << 20;

  private static final int SPAN_KEYS = 256;

  /** With the default {@code spillBytes} and {@code spanKeys}. */
  public MvccConfig(
      int compactionBatchChanges,
      long compactionPauseMillis,
      long compactionHashMaxBytes,
      long cacheBytes) {
    this(
        compactionBatchChanges,
        compactionPauseMillis,
        compactionHashMaxBytes,
        cacheBytes,
        SPILL_BYTES,
        SPAN_KEYS,
        false);
  }

  public static MvccConfig defaults() {
    return new MvccConfig(1_000, 2, 256L << 20, 64L << 20);
  }

  public MvccConfig withCacheBytes(long bytes) {
    return new MvccConfig(
        compactionBatchChanges,
        compactionPauseMillis,
        compactionHashMaxBytes,
        bytes,
        spillBytes,
        spanKeys,
        offHeapCache);
  }

  public MvccConfig withOffHeapCache(long bytes) {
    return new MvccConfig(
        compactionBatchChanges,
        compactionPauseMillis,
        compactionHashMaxBytes,
        bytes,
        spillBytes,
        spanKeys,
        true);
  }

  public MvccConfig withSpillBytes(long bytes) {
    return new MvccConfig(
        compactionBatchChanges,
        compactionPauseMillis,
        compactionHashMaxBytes,
        cacheBytes,
        bytes,
        spanKeys,
        offHeapCache);
  }

  public long offHeapBytes() {
    return offHeapCache ? cacheBytes : 0;
  }

  /** By default, about 70,000 creations and deletions. */
  long creationLogBytes() {
    return Math.min(cacheBytes / 16, 4L << 20);
  }
}
