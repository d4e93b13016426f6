package dev.keelson.storage.mvcc.engine;

/**
 * Sizes of an engine, some of them estimates.
 *
 * @param bytesOnDisk all table files, including those that only a snapshot still needs
 * @param memory outside the heap
 */
public record EngineStats(long bytesOnDisk, Memory memory) {

  /**
   * Bytes outside the heap.
   *
   * @param cacheBytes blocks, and the charge for memtables
   */
  public record Memory(long memtableBytes, long cacheBytes, long tableReaderBytes) {}
}
