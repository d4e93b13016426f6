package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;

/** Writes any number of records to an engine, in batches of limited size. */
final class BufferedWrites {
  private static final int BATCH_BYTES = 1 << 20;

  private final KvEngine engine;
  private final EngineBatch batch = new EngineBatch();

  BufferedWrites(KvEngine engine) {
    this.engine = engine;
  }

  void put(Family family, byte[] key, byte[] value) {
    batch.put(family, key, value);
    writeAbove(BATCH_BYTES);
  }

  void delete(Family family, byte[] key) {
    batch.delete(family, key);
    writeAbove(BATCH_BYTES);
  }

  /** The engine, with all records so far. */
  KvEngine written() {
    writeAbove(0);
    return engine;
  }

  private void writeAbove(int bytes) {
    if (!batch.isEmpty() && batch.sizeBytes() > bytes) {
      engine.write(batch);
      batch.clear();
    }
  }
}
