package dev.keelson.server.bootstrap;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Workers;
import dev.keelson.raft.RandomSource;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.wal.WalConfig;

/** What the startup code needs from the machine and from the member that is starting. */
public record StartupContext(
    MemberTuning tuning,
    Clock clock,
    RandomSource random,
    Workers workers,
    Disk disk,
    EngineFactory engines,
    MemberLookup lookup,
    MemberEvents events) {

  StorageEnvironment storage() {
    return new StorageEnvironment(disk, engines, random);
  }

  WalConfig walConfig(ServerConfig config) {
    return tuning
        .log()
        .withSegmentBytes(Math.toIntExact(config.resources().walSegmentBytes()))
        .withTailBytes(config.resources().walCacheBytes());
  }
}
