package dev.keelson.server;

import dev.keelson.machine.work.LowPriority;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.server.backup.Backups;
import dev.keelson.server.backup.ReadRate;
import dev.keelson.server.backup.RestoreTrial;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Wires the backups of a member. */
final class MemberBackups {
  static final String WORKER = "keelson-backup";

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  private MemberBackups() {}

  /**
   * The backups, not started yet; empty if none are wanted.
   *
   * @param failed is told why the worker ended before it was closed
   */
  static Optional<Backups> open(
      ServerConfig config, MemberCore core, Machine machine, Consumer<Throwable> failed)
      throws StartException {
    var rule = config.resources().backup();
    if (rule.isEmpty()) {
      return Optional.empty();
    }
    var source =
        new Backups.Source(
            core.store()::openView,
            () -> termAs(RaftStatus::isLeader, core),
            () -> termAs(status -> status.hasLeader() && !status.isLeader(), core),
            disks(core),
            new ReadRate(config.limits().snapshotSaveBytesPerSecond(), machine.clock()),
            machine.clock(),
            machine.epochSeconds(),
            machine.random());
    var place = place(rule.get().location(), machine);
    var backups =
        new Backups(
            rule.get(),
            place,
            source,
            new RestoreTrial(place, machine.disk(), config.identity().dataDir()),
            failed,
            // Unwatched, since a round lasts as long as a backup.
            machine
                .workers()
                .wrapping((unused, round) -> LowPriority.round(round))
                .abandonable(WORKER, CLOSE_TIMEOUT));
    core.store().removeIf(backups::letsGo);
    return Optional.of(backups);
  }

  /** 0 until an entry of the term is applied: before that the store may be empty or far behind. */
  private static long termAs(Predicate<RaftStatus> role, MemberCore core) {
    var status = core.replica().status();
    boolean isCurrent = core.store().current().applied().term() == status.term();
    return isCurrent && role.test(status) ? status.term() : 0;
  }

  /** A very old data directory has no number. The member's id stands in for it. */
  private static Backups.Disks disks(MemberCore core) {
    var identity = core.identity();
    var peers = core.peerDisks();
    return new Backups.Disks(
        identity.incarnation() != 0 ? identity.incarnation() : identity.memberId(),
        disk ->
            peers.isOfMember(disk)
                || peers.membersAsMet().find(disk).filter(m -> m.incarnation() == 0).isPresent());
  }

  private static BackupPlace place(BackupLocation location, Machine machine) throws StartException {
    try {
      return BackupPlaces.open(location, machine.disk());
    } catch (IOException e) {
      throw new StartException("--backup-dir: " + e.getMessage(), e);
    }
  }
}
