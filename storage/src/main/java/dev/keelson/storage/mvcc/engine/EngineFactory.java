package dev.keelson.storage.mvcc.engine;

import java.nio.file.Path;

/** Opens engines of one kind. */
public interface EngineFactory {
  /** Opens the engine of a directory; creates one if the directory is empty. */
  KvEngine open(Path directory);

  /** As {@link #open}, but starts no compaction before {@link KvEngine#allowCompactions}. */
  default KvEngine openWithoutCompactions(Path directory) {
    return open(directory);
  }

  /** Opens an engine for reading; changes nothing in the directory. */
  KvEngine openReadOnly(Path directory);

  /**
   * Compares every block of a closed engine with the checksum from when it was written.
   *
   * @throws EngineException if a file is corrupt, missing or unreadable
   */
  default void verify(Path directory) {
    try (var engine = openReadOnly(directory)) {
      engine.files().forEach(engine::verify);
    }
  }

  /**
   * Whether a file of the directory belongs to the data, unlike locks and texts of a running
   * engine.
   */
  boolean isData(String fileName);
}
