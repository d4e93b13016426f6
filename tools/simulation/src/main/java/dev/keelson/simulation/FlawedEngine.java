package dev.keelson.simulation;

import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineFile;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineSnapshot;
import dev.keelson.storage.mvcc.engine.EngineStats;
import dev.keelson.storage.mvcc.engine.EngineWork;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * An engine whose files can have a bad block. Reads of the keys in that block fail, and so do
 * verification and checkpoints.
 */
record FlawedEngine(KvEngine sound, Flaw flaw) implements KvEngine {
  private static final EngineFile FILE = new EngineFile("000001.sst", 1);

  /** The bad block of one store, if it has one. */
  interface Flaw {
    /** Throws if the key is in the block. */
    void read(Family family, byte[] key);

    /** Throws if there is a bad block. */
    void readAll();
  }

  @Override
  public Optional<byte[]> get(Family family, byte[] key) {
    flaw.read(family, key);
    return sound.get(family, key);
  }

  @Override
  public EngineIterator iterate(Family family, byte[] from, byte[] to) {
    return new Cursor(sound.iterate(family, from, to), family, flaw);
  }

  @Override
  public EngineSnapshot snapshot() {
    return new Snapshot(sound.snapshot(), flaw);
  }

  @Override
  public List<EngineFile> files() {
    return List.of(FILE);
  }

  @Override
  public void verify(EngineFile file) {
    flaw.readAll();
  }

  @Override
  public void checkpoint(Path directory) {
    flaw.readAll();
    sound.checkpoint(directory);
  }

  @Override
  public void write(EngineBatch batch) {
    sound.write(batch);
  }

  @Override
  public Optional<byte[]> getDurable(Family family, byte[] key) {
    return sound.getDurable(family, key);
  }

  @Override
  public void flush() {
    sound.flush();
  }

  @Override
  public EngineStats stats() {
    return sound.stats();
  }

  @Override
  public EngineWork work() {
    return sound.work();
  }

  @Override
  public void close() {
    sound.close();
  }

  private record Snapshot(EngineSnapshot sound, Flaw flaw) implements EngineSnapshot {
    @Override
    public Optional<byte[]> get(Family family, byte[] key) {
      flaw.read(family, key);
      return sound.get(family, key);
    }

    @Override
    public EngineIterator iterate(Family family, byte[] from, byte[] to) {
      return new Cursor(sound.iterate(family, from, to), family, flaw);
    }

    @Override
    public EngineIterator iterateInSteps(Family family, byte[] from, byte[] to) {
      return new Cursor(sound.iterateInSteps(family, from, to), family, flaw);
    }

    @Override
    public void close() {
      sound.close();
    }
  }

  private record Cursor(EngineIterator sound, Family family, Flaw flaw) implements EngineIterator {
    @Override
    public boolean next() {
      return checked(sound.next());
    }

    @Override
    public boolean seek(byte[] key) {
      return checked(sound.seek(key));
    }

    private boolean checked(boolean found) {
      if (found) {
        flaw.read(family, sound.key());
      }
      return found;
    }

    @Override
    public Optional<byte[]> stoppedAt() {
      return sound.stoppedAt();
    }

    @Override
    public byte[] key() {
      return sound.key();
    }

    @Override
    public byte[] value() {
      return sound.value();
    }

    @Override
    public int value(byte[] start) {
      return sound.value(start);
    }

    @Override
    public void close() {
      sound.close();
    }
  }
}
