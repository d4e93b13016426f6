package dev.keelson.server;

import dev.keelson.raft.RaftStatus;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.server.backup.BackupSource;
import dev.keelson.server.backup.BackupWriters;
import dev.keelson.server.backup.Backups;
import dev.keelson.server.backup.ReadRate;
import dev.keelson.server.backup.RestoreTrial;
import dev.keelson.server.bootstrap.MemberStorage;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.TimestampingReplica;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.LiveStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Wires the backups of a member. */
final class MemberBackups {
  private static final String WORKER = "keelson-backup";
  private static final int WHOLE_STATE_BYTES = 2_048;

  /** Allows for several slow syncs. A failed member has 10 s to close everything. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(6);

  private MemberBackups() {}

  /** The backups, not started yet; empty if none are configured. */
  static Optional<Backups> open(
      ServerConfig config,
      MemberEnvironment environment,
      MemberStorage storage,
      TimestampingReplica replica)
      throws StartException {
    var rule = config.resources().backup();
    if (rule.isEmpty()) {
      return Optional.empty();
    }
    var machine = environment.machine();
    var store = storage.store();
    var source =
        new BackupSource(
            store::openView,
            () -> termAs(true, replica.status(), store),
            () -> termAs(false, replica.status(), store),
            () -> new Barrier(replica, store),
            storage.identity().clusterId(),
            disks(storage),
            new ReadRate(config.limits().snapshotSaveBytesPerSecond(), machine.clock()),
            machine.clock(),
            replica::epochSeconds,
            machine.random(),
            WHOLE_STATE_BYTES);
    try {
      var place = BackupPlaces.open(rule.get().location(), machine.disk());
      var trial = new RestoreTrial(place, machine.disk(), config.identity().dataDir());
      var worker = machine.workers().abandonable(WORKER, CLOSE_TIMEOUT);
      var backups =
          new Backups(rule.get(), place, source, trial, environment.failureOf(WORKER), worker);
      store.removeIf(backups::letsGo);
      return Optional.of(backups);
    } catch (IOException e) {
      throw new StartException("--backup-dir: " + e.getMessage(), e);
    }
  }

  /** Becomes true once the store has reached a read index. Asks again after a failure. */
  private static final class Barrier implements BooleanSupplier {
    private static final long NOT_ASKED = -1;

    private final Replica replica;
    private final LiveStore store;
    private final AtomicLong index = new AtomicLong(NOT_ASKED);

    Barrier(Replica replica, LiveStore store) {
      this.replica = replica;
      this.store = store;
    }

    @Override
    public boolean getAsBoolean() {
      if (index.compareAndSet(NOT_ASKED, Long.MAX_VALUE)) {
        replica.awaitReadIndex(
            outcome ->
                index.set(outcome instanceof Outcome.Success<Long>(var read) ? read : NOT_ASKED));
      }
      long awaited = index.get();
      return awaited != NOT_ASKED && store.current().applied().index() >= awaited;
    }
  }

  /** 0 until an entry of the term is applied: before that the store may be empty or far behind. */
  private static long termAs(boolean leader, RaftStatus status, LiveStore store) {
    boolean hasRole = status.hasLeader() && status.isLeader() == leader;
    return hasRole && store.current().applied().term() == status.term() ? status.term() : 0;
  }

  /** A very old data directory has no incarnation. The member's ID stands in for it. */
  private static BackupWriters disks(MemberStorage storage) {
    var identity = storage.identity();
    var peers = storage.peerIncarnations();
    return new BackupWriters(
        identity.incarnation() != 0 ? identity.incarnation() : identity.memberId(),
        disk ->
            peers.isOfMember(disk)
                || peers.membersAsMet().find(disk).filter(m -> m.incarnation() == 0).isPresent());
  }
}
