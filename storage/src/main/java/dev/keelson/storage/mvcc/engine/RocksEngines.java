package dev.keelson.storage.mvcc.engine;

import java.nio.file.Path;

/** Opens {@link RocksEngine}s with one configuration. */
public record RocksEngines(EngineConfig config) implements EngineFactory {
  @Override
  public KvEngine open(Path directory) {
    return RocksEngine.open(directory, config);
  }

  @Override
  public KvEngine openWithoutCompactions(Path directory) {
    return RocksEngine.open(directory, config, false);
  }

  @Override
  public KvEngine openReadOnly(Path directory) {
    return RocksEngine.openReadOnly(directory, config);
  }

  @Override
  public boolean isData(String fileName) {
    // The lock file and RocksDB's own log lines.
    return !fileName.equals("LOCK") && !fileName.startsWith("LOG");
  }
}
