package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.testing.SimulatedCrash;
import java.util.Optional;
import java.util.Random;

/**
 * An engine that stops at a chosen write or flush, sometimes flushes by itself as a real one does,
 * and counts operations.
 */
public final class WatchedEngine extends ForwardingEngine {
  private final Random random;
  private final long stopAt;
  private long changes;
  private long valuesRead;
  private long steps;

  public WatchedEngine(KvEngine engine, Random random, long stopAt) {
    super(engine);
    this.random = random;
    this.stopAt = stopAt;
  }

  /** The number of values read one by one, or by an iterator of a snapshot. */
  public long valuesRead() {
    return valuesRead;
  }

  /** The number of entries that iterators of snapshots have moved to. */
  public long steps() {
    return steps;
  }

  @Override
  public Optional<byte[]> get(Family family, byte[] key) {
    count(family);
    return sound.get(family, key);
  }

  private void count(Family family) {
    if (family == Family.CHANGES) {
      valuesRead++;
    }
  }

  @Override
  public void write(EngineBatch batch) {
    stopIfDue();
    sound.write(batch);
    stopIfDue();
    if (random.nextInt(4) == 0) {
      sound.flush();
    }
  }

  @Override
  public void flush() {
    stopIfDue();
    sound.flush();
    stopIfDue();
  }

  private void stopIfDue() {
    if (changes++ == stopAt) {
      throw new SimulatedCrash("at engine operation " + stopAt);
    }
  }

  @Override
  public EngineSnapshot snapshot() {
    var snapshot = sound.snapshot();
    return new EngineSnapshot() {
      @Override
      public Optional<byte[]> get(Family family, byte[] key) {
        count(family);
        return snapshot.get(family, key);
      }

      @Override
      public EngineIterator iterate(Family family, byte[] from, byte[] to) {
        return new CountedIterator(family, snapshot.iterate(family, from, to));
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }

  private final class CountedIterator implements EngineIterator {
    private final Family family;
    private final EngineIterator entries;

    CountedIterator(Family family, EngineIterator entries) {
      this.family = family;
      this.entries = entries;
    }

    @Override
    public boolean next() {
      steps++;
      count(family);
      return entries.next();
    }

    @Override
    public boolean seek(byte[] key) {
      return entries.seek(key);
    }

    @Override
    public byte[] key() {
      return entries.key();
    }

    @Override
    public byte[] value() {
      return entries.value();
    }

    @Override
    public int value(byte[] start) {
      return entries.value(start);
    }

    @Override
    public void close() {
      entries.close();
    }
  }
}
