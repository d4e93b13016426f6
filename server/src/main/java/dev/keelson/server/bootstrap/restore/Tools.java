package dev.keelson.server.bootstrap.restore;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.RandomSource;
import dev.keelson.storage.mvcc.engine.EngineFactory;

/**
 * What a data directory is written with.
 *
 * @param random draws the number of the new directory
 */
public record Tools(Disk disk, EngineFactory engines, RandomSource random) {}
