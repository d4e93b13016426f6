package dev.keelson.storage.mvcc.engine;

import java.util.Arrays;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/** A RocksDB iterator with its bounds. */
final class RocksCursor implements EngineIterator {
  private final RocksEngine engine;
  private final ReadOptions options;
  private final Slice upperBound;
  private final RocksIterator iterator;
  private final byte[] from;

  /**
   * Native code takes several times as long as Java to make an array. Holds usual index entries.
   */
  private final byte[] scratch = new byte[128];

  private boolean started;
  private boolean stopped;

  RocksCursor(RocksEngine engine, Family family, ReadOptions base, byte[] from, byte[] to) {
    this.engine = engine;
    this.from = from;
    this.upperBound = new Slice(to);
    this.options = new ReadOptions(base);
    if (to.length > 0) {
      options.setIterateUpperBound(upperBound);
    }
    engine.stopCounting();
    this.iterator = engine.db().newIterator(engine.handle(family), options);
  }

  @Override
  public boolean next() {
    if (started) {
      iterator.next();
      return isValid();
    }
    return seek(from);
  }

  @Override
  public boolean seek(byte[] key) {
    started = true;
    iterator.seek(key);
    return isValid();
  }

  private boolean isValid() {
    if (iterator.isValid()) {
      return true;
    }
    stopped = false;
    try {
      iterator.status();
      return false;
    } catch (RocksDBException e) {
      stopped =
          options.maxSkippableInternalKeys() > 0 && RocksErrors.has(e, Status.Code.Incomplete);
      if (!stopped) {
        throw engine.failure("scan", e);
      }
      return false;
    }
  }

  /**
   * RocksDB documents this position as the property rocksdb.iterator.internal-key, which its Java
   * API lacks. The key of the iterator is the same field. KeyCursorTest checks that.
   */
  @Override
  public Optional<byte[]> stoppedAt() {
    return stopped ? Optional.of(key()) : Optional.empty();
  }

  @Override
  public byte[] key() {
    int length = iterator.key(scratch);
    return length <= scratch.length ? Arrays.copyOf(scratch, length) : iterator.key();
  }

  @Override
  public byte[] value() {
    int length = iterator.value(scratch);
    return length <= scratch.length ? Arrays.copyOf(scratch, length) : iterator.value();
  }

  @Override
  public int value(byte[] start) {
    return iterator.value(start);
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    upperBound.close();
  }
}
