package dev.keelson.cli.doctor;

import dev.keelson.server.admin.DirectoryExamination;
import dev.keelson.server.admin.StoredMember;
import dev.keelson.server.admin.StoredMember.Stage;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.maintenance.diagnosis.ClusterView;
import dev.keelson.server.maintenance.diagnosis.ExaminedMember;
import dev.keelson.server.maintenance.diagnosis.Finding;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.maintenance.diagnosis.Probe;
import dev.keelson.server.support.ShellCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out whether intact data still belongs to its cluster. A member that was stopped before its
 * removal cannot know of it, so the directory is compared with the running members.
 */
public final class DirectoryDiagnosis {
  private static final long EMPTY_REVISION = 1;

  private final StoredMember stored;
  private final Optional<Path> walDir;

  private DirectoryDiagnosis(StoredMember stored, Optional<Path> walDir) {
    this.walDir = walDir;
    this.stored = stored;
  }

  /**
   * The most important finding about a directory.
   *
   * @param all the directories that were named together, including this one
   * @param probes of the other members
   */
  public static Optional<Finding> of(
      StoredMember stored, Optional<Path> walDir, List<StoredMember> all, List<Probe> probes) {
    var diagnosis = new DirectoryDiagnosis(stored, walDir);
    var clusters = ClusterView.of(probes);
    var own = clusters.stream().filter(one -> one.id() == stored.clusterId()).findFirst();
    if (stored.stage() == Stage.REMOVED) {
      return diagnosis.removed(own.orElse(new ClusterView(stored.clusterId(), List.of())));
    }
    if (stored.stage() == Stage.REJOINING) {
      return diagnosis.rejoining();
    }
    return diagnosis
        .compareRestores(all)
        .or(() -> diagnosis.startedEmpty(all))
        .or(() -> own.flatMap(diagnosis::compare))
        .or(() -> own.isEmpty() ? diagnosis.otherCluster(clusters, probes) : Optional.empty())
        .or(diagnosis::neverJoined)
        .or(() -> own.isEmpty() ? diagnosis.notCompared(probes) : Optional.empty());
  }

  private Optional<Finding> find(Level level, String problem, String advice) {
    return Optional.of(new Finding(level, stored.dataDir(), problem, advice));
  }

  private Optional<Finding> compareRestores(List<StoredMember> all) {
    var restored =
        all.stream()
            .filter(one -> one.stage() == Stage.RESTORED && one.clusterId() == stored.clusterId())
            .toList();
    return restored.stream()
        .filter(other -> restored.contains(stored) && other.revision() > stored.revision())
        .findFirst()
        .flatMap(
            newer ->
                find(
                    Level.ACT_NOW,
                    "was restored from revision %d, but %s from revision %d"
                        .formatted(stored.revision(), newer.dataDir(), newer.revision()),
                    NotReadyReason.RESTORE_ALL));
  }

  /** It formed a cluster without a member that was restored, and clients have written to it. */
  private Optional<Finding> startedEmpty(List<StoredMember> all) {
    if (stored.wasRestored()
        || stored.revision() <= EMPTY_REVISION
        || stored.peers().stream().noneMatch(peer -> peer.clientUrls().isEmpty())) {
      return Optional.empty();
    }
    return all.stream()
        .filter(other -> other.stage() == Stage.RESTORED)
        .findFirst()
        .flatMap(
            restored ->
                find(
                    Level.ACT_NOW,
                    "started empty, but %s was restored from revision %d"
                        .formatted(restored.dataDir(), restored.revision()),
                    "It holds new writes, so keep a copy. " + NotReadyReason.RESTORE_ALL));
  }

  private Optional<Finding> compare(ClusterView cluster) {
    var leading = cluster.statuses().filter(status -> status.getLeader() != 0).toList();
    if (leading.isEmpty()) {
      return Optional.empty(); // Without a leader, their data may be the outdated one.
    }
    long revision =
        leading.stream().mapToLong(status -> status.getHeader().getRevision()).max().orElse(0);
    if (stored.revision() > revision) {
      return find(
          Level.ACT_NOW,
          "has data that the cluster lacks: it is at revision %d, the running members at %d"
              .formatted(stored.revision(), revision),
          stored.stage() == Stage.RESTORED
              ? NotReadyReason.RESTORE_ALL
              : "Keep this directory. Stop all members, and run %s."
                  .formatted(DirectoryExamination.recoverCommand(stored.dataDir(), walDir)));
    }
    if (cluster.members().stream().anyMatch(member -> member.member().getID() == stored.id())) {
      return Optional.empty();
    }
    return cluster.members().stream()
        .filter(member -> member.name().equals(stored.name()))
        .findFirst()
        .map(this::replaced)
        .orElseGet(() -> removed(cluster));
  }

  private Optional<Finding> replaced(ExaminedMember successor) {
    return find(
        Level.ACT_NOW,
        "is outdated: %s was member %x, and has been replaced by member %s at %s"
            .formatted(
                stored.name(),
                stored.id(),
                successor.id(),
                String.join(", ", successor.member().getPeerURLsList())),
        successor.serves()
            ? "The replacement member is running. Do not start a member on this directory."
            : "Move this directory aside, and start the member with an empty one. It rejoins"
                + " automatically.");
  }

  private Optional<Finding> rejoining() {
    return find(
        Level.WARNING,
        "was started empty, and has not rejoined its cluster as %s yet".formatted(stored.name()),
        "Start the member while a majority of the others is running; its /health"
            + " endpoint reports what it is waiting for. If it should have data, check that"
            + " its volume is mounted. If another process has this name, do not start this one.");
  }

  private Optional<Finding> removed(ClusterView cluster) {
    var add =
        ShellCommand.of("keelson member add", stored.name())
            .with("--auto-promote", "--peer-urls=URL");
    return find(
        Level.ACT_NOW,
        "belongs to %s, which was removed from the cluster".formatted(stored.name()),
        "To use this machine again, move this directory aside, run "
            + cluster.command(add)
            + ", and start the member with the printed settings.");
  }

  private Optional<Finding> otherCluster(List<ClusterView> clusters, List<Probe> probes) {
    return Stream.concat(
            clusters.stream().map(other -> "cluster %x".formatted(other.id())),
            probes.stream().filter(Probe::isOfOtherCluster).map(_ -> "another cluster"))
        .findFirst()
        .flatMap(
            other ->
                find(
                    Level.ACT_NOW,
                    "belongs to cluster %x, but the running members are %s"
                        .formatted(stored.clusterId(), other),
                    "Check --endpoints. If the cluster was restored or started again without"
                        + " data, decide which data to keep before you start this member."));
  }

  /** The two halves of a restore that left some members out. */
  private Optional<Finding> neverJoined() {
    String absent =
        stored.peers().stream()
            .filter(peer -> peer.clientUrls().isEmpty())
            .flatMap(peer -> peer.peerUrls().stream())
            .collect(Collectors.joining(", "));
    if (absent.isEmpty()) {
      return Optional.empty();
    }
    if (stored.stage() == Stage.RESTORED) {
      return find(
          Level.NOTE,
          "was restored from revision %d, and has not joined its cluster yet"
              .formatted(stored.revision()),
          "Every member must be restored from that revision. If others are running, pass"
              + " them in --endpoints to compare.");
    }
    return stored.revision() > EMPTY_REVISION
        ? Optional.empty()
        : find(
            Level.WARNING,
            "holds an empty cluster that the member at %s has never joined".formatted(absent),
            "If that member has data, this one started empty by mistake: delete this directory,"
                + " then mount its volume or restore it from the same backup. If the cluster is"
                + " new, start all members.");
  }

  private Optional<Finding> notCompared(List<Probe> probes) {
    return probes.stream()
        .flatMap(
            probe -> probe.failure().map(why -> probe.endpoint() + " " + why.problem()).stream())
        .findFirst()
        .flatMap(
            why ->
                find(
                    Level.NOTE,
                    "was not compared with its cluster: " + why,
                    "To check that the member was not removed or replaced, run doctor again with"
                        + " the --endpoints, TLS flags and user of the running cluster."));
  }
}
