package dev.keelson.simulation;

import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.ForwardingEngine;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * Engines of a member that lose some of its writes, so that its state is not a function of the log
 * alone.
 */
record AlteredEngines(EngineFactory sound, Family family, Predicate<byte[]> lost)
    implements EngineFactory {
  @Override
  public KvEngine open(Path directory) {
    return new Altered(sound.open(directory), family, lost);
  }

  @Override
  public KvEngine openReadOnly(Path directory) {
    return sound.openReadOnly(directory);
  }

  @Override
  public boolean isData(String fileName) {
    return sound.isData(fileName);
  }

  private static final class Altered extends ForwardingEngine {
    private final Family family;
    private final Predicate<byte[]> lost;

    Altered(KvEngine sound, Family family, Predicate<byte[]> lost) {
      super(sound);
      this.family = family;
      this.lost = lost;
    }

    @Override
    public void write(EngineBatch batch) {
      var altered = new EngineBatch();
      batch.forEach(
          new EngineBatch.Visitor() {
            @Override
            public void put(Family into, byte[] key, byte[] value) {
              if (into != family || !lost.test(key)) {
                altered.put(into, key, value);
              }
            }

            @Override
            public void delete(Family from, byte[] key) {
              altered.delete(from, key);
            }
          });
      sound.write(altered);
    }
  }
}
