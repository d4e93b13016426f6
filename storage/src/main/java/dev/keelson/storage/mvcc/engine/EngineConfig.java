package dev.keelson.storage.mvcc.engine;

/**
 * Bounds of the engine's memory and work. The memory stays near {@code blockCacheBytes}, whatever
 * the size of the database: memtables, index and filter blocks are charged to the cache.
 *
 * @param writeBufferBytes all memtables together; also bounds what must be replayed from the log
 *     after a crash
 */
public record EngineConfig(
    long blockCacheBytes, long writeBufferBytes, int maxOpenFiles, int backgroundJobs) {

  /** For tests, and for members on small machines. */
  public static EngineConfig small() {
    return new EngineConfig(16L << 20, 8L << 20, 128, 2);
  }
}
