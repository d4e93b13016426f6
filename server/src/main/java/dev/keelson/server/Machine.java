package dev.keelson.server;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.machine.work.Workers;
import dev.keelson.raft.RandomSource;
import dev.keelson.server.bootstrap.MemberEvents;
import dev.keelson.server.bootstrap.MemberLookup;
import dev.keelson.server.bootstrap.MemberStorage;
import dev.keelson.server.bootstrap.StartupContext;
import dev.keelson.server.config.MemoryPlan;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.maintenance.space.DiskSpace;
import dev.keelson.server.maintenance.space.FileSystemSpace;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.RocksEngines;
import java.util.function.LongSupplier;

/**
 * What a member uses of the machine that it runs on. Members that are embedded in another program
 * are given something else in its place, such as a disk in memory; a simulation models all of it.
 *
 * @param epochSeconds the wall clock, for names and for the validity of signed tokens
 * @param epochMillis the same clock, for the journal and the audit log
 * @param space of the disk
 * @param peers between the member and the network
 */
public record Machine(
    MemberTuning tuning,
    Clock clock,
    LongSupplier epochSeconds,
    LongSupplier epochMillis,
    RandomSource random,
    Workers workers,
    Disk disk,
    EngineFactory engines,
    DiskSpace space,
    PeerFilter peers) {

  /** With the time and the chance of the JVM. */
  public Machine(
      MemberTuning tuning,
      Workers workers,
      Disk disk,
      EngineFactory engines,
      DiskSpace space,
      PeerFilter peers) {
    this(
        tuning,
        new SystemClock(),
        SystemClock::epochSeconds,
        SystemClock::epochMillis,
        new MachineRandom(),
        workers,
        disk,
        engines,
        space,
        peers);
  }

  /** Threads, the file system, RocksDB and the network, for a member that has the JVM to itself. */
  public static Machine own(ServerConfig config) {
    return shared(config, Runtime.getRuntime().maxMemory(), new WorkerThreads(), PeerFilter.OPEN);
  }

  /** The file system and RocksDB, for one member of several in the JVM. */
  public static Machine shared(
      ServerConfig config, long heapBytes, Workers workers, PeerFilter peers) {
    return new Machine(
        MemberTuning.of(heapBytes, MemoryPlan.ofThisProcess(heapBytes).cacheBytes(config)),
        workers,
        new PosixDisk(),
        new RocksEngines(MemberStorage.engineConfig(config)),
        new FileSystemSpace(
            DataDirectory.volumes(config.identity().dataDir(), config.identity().walDir())),
        peers);
  }

  /** The parts of this machine that startup needs, with the member's lookup and events. */
  public StartupContext startupContext(MemberLookup lookup, MemberEvents events) {
    return new StartupContext(tuning, clock, random, workers, disk, engines, lookup, events);
  }

  /** For commands that read or write a stopped member's data. */
  public StorageEnvironment storage() {
    return new StorageEnvironment(disk, engines, random);
  }

  /** The same machine with other workers. */
  Machine with(Workers others) {
    return new Machine(
        tuning, clock, epochSeconds, epochMillis, random, others, disk, engines, space, peers);
  }
}
