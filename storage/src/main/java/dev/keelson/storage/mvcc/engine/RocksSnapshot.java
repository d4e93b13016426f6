package dev.keelson.storage.mvcc.engine;

import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A snapshot with its read options, shared by all its readers. */
final class RocksSnapshot implements EngineSnapshot {
  /** Tombstones that one step may cross, which takes about a millisecond. */
  private static final long MAX_SKIPPED = 4_000;

  private final RocksEngine engine;
  private final Snapshot snapshot;
  private final ReadOptions options;

  /** Takes over one use of the engine. */
  RocksSnapshot(RocksEngine engine) {
    this.engine = engine;
    this.snapshot = engine.db().getSnapshot();
    this.options = new ReadOptions().setSnapshot(snapshot);
  }

  @Override
  public Optional<byte[]> get(Family family, byte[] key) {
    return engine.getAt(family, key, options);
  }

  @Override
  public EngineIterator iterate(Family family, byte[] from, byte[] to) {
    return new RocksCursor(engine, family, options, from, to);
  }

  @Override
  public EngineIterator iterateInSteps(Family family, byte[] from, byte[] to) {
    try (var limited = new ReadOptions(options).setMaxSkippableInternalKeys(MAX_SKIPPED)) {
      return new RocksCursor(engine, family, limited, from, to);
    }
  }

  @Override
  public EngineIterator scan(Family family, byte[] from, byte[] to) {
    try (var once = new ReadOptions(options).setFillCache(false)) {
      return new RocksCursor(engine, family, once, from, to);
    }
  }

  @Override
  public void close() {
    options.close();
    engine.db().releaseSnapshot(snapshot);
    engine.release();
  }
}
