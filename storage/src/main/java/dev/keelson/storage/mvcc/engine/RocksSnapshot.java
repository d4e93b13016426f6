package dev.keelson.storage.mvcc.engine;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** A snapshot with its read options, shared by all its readers. */
final class RocksSnapshot implements EngineSnapshot {
  /** Tombstones that one step may cross, which takes about a millisecond. */
  private static final long MAX_SKIPPED = 4_000;

  /** A smaller value shares its block with others, which a list often reads next. */
  private static final int MIN_UNCACHED_BYTES = 1 << 10;

  /** Blocks are small, and a scan would otherwise make a system call for each. */
  private static final long SCAN_READ_BYTES = 64 << 10;

  private final RocksEngine engine;
  private final Snapshot snapshot;

  // Created on first use, because every batch has a snapshot. Written under this lock.
  private volatile @Nullable ReadOptions options;
  private @Nullable ReadOptions uncached;

  /** Takes over one use of the engine. */
  RocksSnapshot(RocksEngine engine) {
    this.engine = engine;
    this.snapshot = engine.db().getSnapshot();
  }

  @Override
  public Optional<byte[]> get(Family family, byte[] key) {
    return engine.getAt(family, key, options());
  }

  @Override
  public boolean mayExist(Family family, byte[] key) {
    return engine.db().keyMayExist(engine.handle(family), options(), key, null);
  }

  @Override
  public int copy(Family family, byte[] key, byte[] target, int at, int length) {
    var read = length < MIN_UNCACHED_BYTES ? options() : uncached();
    try {
      return engine.db().get(engine.handle(family), read, key, 0, key.length, target, at, length);
    } catch (RocksDBException e) {
      throw engine.failure("read", e);
    }
  }

  private ReadOptions options() {
    var existing = options;
    return existing != null ? existing : createOptions();
  }

  private synchronized ReadOptions createOptions() {
    if (options == null) {
      options = new ReadOptions().setSnapshot(snapshot);
    }
    return options;
  }

  private synchronized ReadOptions uncached() {
    if (uncached == null) {
      uncached = new ReadOptions(options()).setFillCache(false);
    }
    return uncached;
  }

  @Override
  public EngineIterator iterate(Family family, byte[] from, byte[] to) {
    return new RocksCursor(engine, family, options(), from, to);
  }

  @Override
  public EngineIterator iterateInSteps(Family family, byte[] from, byte[] to) {
    try (var limited = new ReadOptions(options()).setMaxSkippableInternalKeys(MAX_SKIPPED)) {
      return new RocksCursor(engine, family, limited, from, to);
    }
  }

  @Override
  public EngineIterator scan(Family family, byte[] from, byte[] to) {
    try (var ahead = new ReadOptions(uncached()).setReadaheadSize(SCAN_READ_BYTES)) {
      return new RocksCursor(engine, family, ahead, from, to);
    }
  }

  @Override
  public synchronized void close() {
    if (uncached != null) {
      uncached.close();
    }
    if (options != null) {
      options.close();
    }
    engine.db().releaseSnapshot(snapshot);
    engine.release();
  }
}
