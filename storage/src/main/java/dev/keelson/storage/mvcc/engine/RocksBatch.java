package dev.keelson.storage.mvcc.engine;

import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Copies a batch into native memory: a usual one by one call, a large one write by write. */
final class RocksBatch implements EngineBatch.Visitor {
  private final WriteBatch target;
  private final RocksEngine engine;

  private RocksBatch(WriteBatch target, RocksEngine engine) {
    this.target = target;
    this.engine = engine;
  }

  /** The caller closes the result. */
  static WriteBatch of(EngineBatch batch, RocksEngine engine) {
    if (!batch.isLarge()) {
      return new WriteBatch(batch.serialized());
    }
    var target = new WriteBatch(batch.sizeBytes());
    try {
      batch.forEach(new RocksBatch(target, engine));
      return target;
    } catch (EngineException e) {
      target.close();
      throw e;
    }
  }

  @Override
  public void put(Family family, byte[] key, byte[] value) {
    try {
      target.put(engine.handle(family), key, value);
    } catch (RocksDBException e) {
      throw engine.failure("write", e);
    }
  }

  /** Copies through native memory, so that the heap holds the value only once. */
  @Override
  public void putLarge(Family family, byte[] key, ByteBuffer value) {
    try (var memory = new NativeMemory(false)) {
      target.put(
          engine.handle(family),
          memory.allocate(key.length).put(key).flip(),
          memory.allocate(value.remaining()).put(value).flip());
    } catch (RocksDBException e) {
      throw engine.failure("write", e);
    }
  }

  @Override
  public void delete(Family family, byte[] key) {
    try {
      target.delete(engine.handle(family), key);
    } catch (RocksDBException e) {
      throw engine.failure("write", e);
    }
  }
}
