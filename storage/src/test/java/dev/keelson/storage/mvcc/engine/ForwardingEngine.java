package dev.keelson.storage.mvcc.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Hands every call on to another engine, for a class that changes one of them. */
public abstract class ForwardingEngine implements KvEngine {
  protected final KvEngine sound;

  protected ForwardingEngine(KvEngine sound) {
    this.sound = sound;
  }

  @Override
  public void write(EngineBatch batch) {
    sound.write(batch);
  }

  /** A copy of the batch, as batches are used again. */
  protected static EngineBatch copyOf(EngineBatch batch) {
    return EngineBatch.parse(batch.serialized());
  }

  @Override
  public Optional<byte[]> get(Family family, byte[] key) {
    return sound.get(family, key);
  }

  @Override
  public EngineIterator iterate(Family family, byte[] from, byte[] to) {
    return sound.iterate(family, from, to);
  }

  @Override
  public EngineSnapshot snapshot() {
    return sound.snapshot();
  }

  @Override
  public Optional<byte[]> getDurable(Family family, byte[] key) {
    return sound.getDurable(family, key);
  }

  @Override
  public List<EngineFile> files() {
    return sound.files();
  }

  @Override
  public void verify(EngineFile file) {
    sound.verify(file);
  }

  @Override
  public void flush() {
    sound.flush();
  }

  @Override
  public void allowCompactions(boolean allowed) {
    sound.allowCompactions(allowed);
  }

  @Override
  public void requireSound() {
    sound.requireSound();
  }

  @Override
  public void checkpoint(Path directory) {
    sound.checkpoint(directory);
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
}
