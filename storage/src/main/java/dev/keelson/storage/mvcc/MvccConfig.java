package dev.keelson.storage.mvcc;

/**
 * Limits on the store's memory and background work.
 *
 * @param compactionBatchChanges changes examined for one engine write of the compactor
 * @param compactionPauseMillis between two such writes
 * @param compactionHashMaxBytes a finished compaction keeps its hash (C13) only while all versions
 *     take no more than this, since hashing reads them all; 0 for never
 * @param cacheBytes heap for the newest versions of recently used keys
 * @param spillBytes heap for the changes of one command; a larger command is written in parts
 */
public record MvccConfig(
    int compactionBatchChanges,
    long compactionPauseMillis,
    long compactionHashMaxBytes,
    long cacheBytes,
    long spillBytes) {
  /** About 8,000 deleted keys. */
  private static final long SPILL_BYTES = 4L << 20;

  /** With the default {@code spillBytes}. */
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
        SPILL_BYTES);
  }

  public static MvccConfig defaults() {
    return new MvccConfig(1_000, 2, 256L << 20, 64L << 20);
  }

  public MvccConfig withCacheBytes(long bytes) {
    return new MvccConfig(
        compactionBatchChanges, compactionPauseMillis, compactionHashMaxBytes, bytes, spillBytes);
  }

  public MvccConfig withSpillBytes(long bytes) {
    return new MvccConfig(
        compactionBatchChanges, compactionPauseMillis, compactionHashMaxBytes, cacheBytes, bytes);
  }
}
