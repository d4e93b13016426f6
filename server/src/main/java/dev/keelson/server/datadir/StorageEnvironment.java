package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.RandomSource;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.engine.EngineFactory;

/**
 * What is needed to read or write a data directory.
 *
 * @param random draws the incarnation of a new directory
 */
public record StorageEnvironment(Disk disk, EngineFactory engines, RandomSource random) {
  /** For a store that is read or written once, and so needs neither a cache nor a hash. */
  public static final MvccConfig UNCACHED = new MvccConfig(1_000, 0, 0, 0);
}
