package dev.keelson.server.bootstrap;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.rejoin.Loss;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.config.ServerConfig.InitialCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an empty member from bootstrapping a new cluster while its backup location holds backups
 * (MB-bootstrap). It exits instead of waiting, so that the next start finds a volume that was
 * mounted late.
 */
record BackupGuard(ServerConfig config, StartupContext context) {
  private static final Logger log = LoggerFactory.getLogger(BackupGuard.class);
  private static final Duration SEARCH = Duration.ofSeconds(10);
  private static final Duration ASK = Duration.ofSeconds(1);
  private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(1);
  private static final long WAIT_SECONDS = 15;

  /** Longer than a peer waits between two connection attempts. */
  private static final Duration LISTEN = Duration.ofSeconds(6);

  private static final int MAX_URLS = 4;

  /** Returns the entry if it is safe, or a later one that joins the running cluster. */
  BootstrapPlan check(BootstrapPlan entry) throws StartException {
    var backup = config.resources().backup();
    if (backup.isEmpty()
        || config.initialCluster().state() == InitialCluster.State.EXISTING
        || entry.loss().isPresent()) {
      return entry;
    }
    var location = BackupSearch.find(backup.get().location(), context.disk(), SEARCH);
    if (location.isEmpty()) {
      return entry;
    }
    var joining =
        entry.birth().members().size() == 1
            ? awaitCaller(entry)
            : awaitRunningCluster(entry, location.get());
    if (joining.isEmpty()) {
      deleteUnusedHome();
      throw refusal(location.get());
    }
    return joining.get();
  }

  /** A restore needs an empty data directory, and this start has already created its lock file. */
  private void deleteUnusedHome() {
    var home = config.identity().dataDir().resolve(MemberDirectory.HOME);
    try {
      if (context.disk().list(home).equals(List.of(DataDirectoryLock.FILE_NAME))) {
        context.disk().delete(home.resolve(DataDirectoryLock.FILE_NAME));
        context.disk().delete(home);
      }
    } catch (IOException e) {
      log.warn("failed to delete the empty directory {}: {}", home, e.toString());
    }
  }

  /**
   * The flags of a founder name no peers, but the members that were added later keep calling it.
   */
  private Optional<BootstrapPlan> awaitCaller(BootstrapPlan entry) throws StartException {
    long clusterId = entry.identity().clusterId();
    var self = entry.birth().members().getFirst();
    boolean needsTls = self.peerUrls().stream().allMatch(url -> url.startsWith("https:"));
    for (String url :
        context.lookup().awaitCaller(config, clusterId, LISTEN).stream().limit(MAX_URLS).toList()) {
      var known =
          Optional.of(url)
              .filter(claimed -> !needsTls || claimed.startsWith("https:"))
              .flatMap(claimed -> context.lookup().ask(claimed, ASK))
              .filter(table -> table.clusterId() == clusterId && config.membership().rejoin());
      var loss = known.flatMap(table -> Loss.of(table, config.identity().name(), self.peerUrls()));
      if (loss.isPresent()) {
        return Optional.of(
            BootstrapPlan.comingBack(known.orElseThrow(), loss.get(), context.random()));
      }
    }
    return Optional.empty();
  }

  /** Members that have data may be starting at the same time. */
  private Optional<BootstrapPlan> awaitRunningCluster(BootstrapPlan entry, String location)
      throws StartException {
    var peers =
        entry.birth().members().stream()
            .filter(member -> member.id() != entry.identity().memberId())
            .flatMap(member -> member.peerUrls().stream())
            .toList();
    var clock = context.clock();
    long begun = clock.nanoTime();
    for (int round = 0; round < WAIT_SECONDS; round++) {
      var running = runningClusters(peers);
      if (!running.isEmpty()) {
        var next = BootstrapPlan.of(config, context.random(), context.lookup());
        if (next.loss().isPresent() || running.contains(next.identity().clusterId())) {
          return Optional.of(next);
        }
      }
      if (Duration.ofNanos(clock.nanoTime() - begun).toSeconds() >= WAIT_SECONDS) {
        break;
      }
      if (round == 0) {
        log.warn(
            "this member has no data, but {} holds backups: waiting {} s for a member with data",
            location,
            WAIT_SECONDS);
      }
      context.lookup().rest(BETWEEN_ROUNDS);
    }
    return Optional.empty();
  }

  /** The ids of the peers' clusters. A published name shows that a cluster has had a quorum. */
  private List<Long> runningClusters(List<String> peers) {
    return peers.parallelStream()
        .flatMap(url -> context.lookup().ask(url, ASK).stream())
        .filter(table -> table.members().stream().anyMatch(Member::isStarted))
        .map(MemberTable::clusterId)
        .toList();
  }

  private StartException refusal(String location) {
    return new StartException(
        ("this member has no data and would start a new cluster, but %s holds backups. If the"
                + " volume of %s is not mounted, mount it. If other members have data, start them"
                + " first. If all data is lost, run 'keelson snapshot restore' on every member. To"
                + " start a new, empty cluster, set --backup-dir to an empty location")
            .formatted(location, config.identity().dataDir()));
  }
}
