package dev.keelson.server.bootstrap.restore;

import dev.keelson.api.command.Command;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.wal.EntryConsumer;
import dev.keelson.etcd.wal.EtcdLog;
import dev.keelson.etcd.wal.EtcdRequest;
import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.raft.RandomSource;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.state.apply.StateImport;
import dev.keelson.server.state.auth.Passwords;
import dev.keelson.server.support.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The directory of an etcd member that was stopped: its database, and what its log has beyond. */
public final class EtcdMember {
  private static final String SNAPSHOTS = "snap";

  /** A database from the leader, named by its index, until etcd renames it. */
  private static final String RECEIVED = ".snap.db";

  private static final String LOG = "wal";
  private static final String SEGMENT = ".wal";

  private final Disk disk;
  private final Path home;
  private final EtcdLog log;
  private final EtcdMembers.View members;

  private record Salts(SplittableRandom random) implements RandomSource {
    @Override
    public int nextInt(int bound) {
      return random.nextInt(bound);
    }

    @Override
    public long nextLong() {
      return random.nextLong();
    }
  }

  private EtcdMember(Disk disk, Path home, EtcdLog log, EtcdMembers.View members) {
    this.disk = disk;
    this.home = home;
    this.log = log;
    this.members = members;
  }

  /** The database that etcd would start from: its own, or one from the leader that replaces it. */
  public static Path database(Path home) throws IOException {
    Path own = home.resolve(DataDirectory.ETCD_DATABASE);
    Path snapshots = home.resolve(SNAPSHOTS);
    try (var files = Files.list(snapshots)) {
      if (files.noneMatch(file -> file.toString().endsWith(RECEIVED))
          || !StoredFiles.isDirectory(home.resolve(LOG))) {
        return own;
      }
    }
    try (var database = EtcdStore.open(own)) {
      long index = EtcdLog.open(home.resolve(LOG), database.consistentIndex()).snapshotIndex();
      Path received = snapshots.resolve("%016x%s".formatted(index, RECEIVED));
      return index > database.consistentIndex() && StoredFiles.exists(received) ? received : own;
    }
  }

  /**
   * Reads what the log holds.
   *
   * @param home {@code member} in a data directory
   * @param database of the same member
   * @throws Disk.DirectoryLockedException if etcd runs there
   */
  public static EtcdMember open(Disk disk, Path home, EtcdStore database) throws IOException {
    Path wal = home.resolve(LOG);
    if (segments(disk, wal).isEmpty()) {
      throw new RestoreException(
          ("%s contains an etcd database but no WAL. If the WAL is in another directory,"
                  + " move it to %s. If it is lost, restore the database with %s, and add the"
                  + " member's --data-dir, --name and cluster flags")
              .formatted(
                  home,
                  wal,
                  ShellCommand.of("keelson snapshot restore", database(home).toString())
                      .with("--skip-hash-check")
                      .inline()));
    }
    requireStopped(disk, home);
    var log = EtcdLog.open(wal, database.consistentIndex());
    if (log.snapshotIndex() > database.consistentIndex()) {
      throw new RestoreException(
          ("%s is older than etcd's WAL, which starts from a snapshot at index %d:"
                  + " replace this member in etcd, or restore the cluster from a snapshot")
              .formatted(database(home), log.snapshotIndex()));
    }
    log.requireComplete();
    var members = EtcdMembers.read(database, log, home.resolve(SNAPSHOTS), wal);
    return new EtcdMember(disk, home, log, members);
  }

  /** etcd holds locks on its log; those on its database are of a kind that Java cannot see. */
  private static void requireStopped(Disk disk, Path home) throws IOException {
    Path wal = home.resolve(LOG);
    DataDirectoryLock.requireFree(disk, wal.resolve(segments(disk, wal).getLast()));
  }

  void requireStopped() throws IOException {
    requireStopped(disk, home);
  }

  private static List<String> segments(Disk disk, Path wal) throws IOException {
    return disk.list(wal).stream().filter(name -> name.endsWith(SEGMENT)).toList();
  }

  long id() {
    return log.nodeId();
  }

  long clusterId() {
    return log.clusterId();
  }

  long lastTerm() {
    return log.lastTerm();
  }

  long lastIndex() {
    return log.lastIndex();
  }

  /** Up to here the log is known to be committed. A later entry may be committed, too. */
  public long committed() {
    return members.committed();
  }

  boolean isVoter() {
    return members.table().find(id()).filter(member -> !member.learner()).isPresent();
  }

  EtcdMembers.View members() {
    return members;
  }

  /** Runs the requests of the log up to this index on a copy of the database. */
  public void replay(StateImport copy, int bcryptCost, long last) throws IOException {
    // Members that are made of the same data must come to the same hashes. A salt is no secret.
    var salts = new Salts(new SplittableRandom(log.clusterId()));
    var translation = new RequestTranslation(new Passwords(bcryptCost, salts));
    EntryConsumer run =
        entry -> {
          var request = EtcdRequest.of(entry);
          var command =
              request.isPresent() ? translation.command(request.get()) : Optional.<Command>empty();
          command.ifPresent(copy::run);
        };
    log.forEach(
        entry -> {
          if (entry.index() <= last) {
            run.entry(entry);
          }
        });
  }
}
