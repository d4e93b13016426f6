package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Finds out what is wrong with a cluster from what its endpoints report. Does no I/O. */
public final class Diagnosis {
  private Diagnosis() {}

  /** All findings, the most urgent first. */
  public static List<Finding> of(List<Probe> probes) {
    var clusters = ClusterView.of(probes);
    var found = new ArrayList<Finding>();
    if (clusters.isEmpty()) {
      found.addAll(withoutMemberList(probes));
    } else {
      found.addAll(
          SplitCluster.of(probes).map(List::of).orElseGet(() -> ofClusters(clusters, probes)));
    }
    probes.stream()
        .flatMap(probe -> probe.failure().stream())
        .filter(Failure::isAboutCredentials)
        .findFirst()
        .ifPresent(
            failure ->
                found.add(
                    new Finding(
                        Level.WARNING,
                        Finding.CLUSTER,
                        failure.problem(),
                        failure.advice() + " Only /health and /metrics were checked.")));
    return found.stream()
        .distinct()
        .sorted(Comparator.comparing(Finding::level).reversed())
        .toList();
  }

  private static List<Finding> ofClusters(List<ClusterView> clusters, List<Probe> probes) {
    var found = new ArrayList<Finding>();
    if (clusters.size() > 1) {
      found.add(unlessMigrating(severalClusters(clusters), clusters));
    }
    for (var cluster : clusters) {
      var own = new ArrayList<>(new Availability(cluster).findings());
      if (Alarms.isHaltedByMigration(cluster)) {
        own.replaceAll(finding -> duringMigration(finding, cluster));
      }
      own.addAll(ofRunning(cluster));
      own.forEach(one -> found.add(clusters.size() > 1 ? withClusterId(one, cluster) : one));
    }
    for (var probe : probes) {
      if (clusters.stream().noneMatch(cluster -> cluster.covers(probe))) {
        found.add(unlessMigrating(ofOutsider(probe, clusters), clusters));
      }
    }
    return found;
  }

  private static Finding unlessMigrating(Finding finding, List<ClusterView> clusters) {
    return clusters.stream()
        .filter(Alarms::isHaltedByMigration)
        .findFirst()
        .map(halted -> duringMigration(finding, halted))
        .orElse(finding);
  }

  /** The usual advice would repair the old cluster, and stop the new one in its place. */
  private static Finding duringMigration(Finding finding, ClusterView halted) {
    return new Finding(
        finding.level(),
        finding.about(),
        finding.problem(),
        ("A migration has halted cluster %x. If it is the old cluster, stop all of its members, and"
                + " keep the new cluster running. Otherwise start its members, and resume the"
                + " migration.")
            .formatted(halted.id()));
  }

  private static Finding withClusterId(Finding finding, ClusterView cluster) {
    String about =
        finding.about().equals(Finding.CLUSTER) ? "cluster" : finding.about() + " of cluster";
    return new Finding(
        finding.level(),
        about + " " + Long.toHexString(cluster.id()),
        finding.problem(),
        finding.advice());
  }

  private static List<Finding> ofRunning(ClusterView cluster) {
    var found = new ArrayList<>(Alarms.of(cluster));
    found.addAll(SlowMembers.of(cluster));
    found.addAll(ClusterChecks.of(cluster));
    found.addAll(QuotaChecks.of(cluster));
    found.addAll(QuotaChecks.rejecting(cluster));
    found.addAll(BackupChecks.of(cluster));
    found.addAll(AddressChecks.ofTakeovers(cluster));
    found.addAll(PeerNetwork.of(cluster));
    Growth.of(cluster).ifPresent(found::add);
    var leader = cluster.leader().map(ExaminedMember::name);
    for (var member : cluster.members()) {
      member
          .probe()
          .ifPresent(probe -> found.addAll(MemberChecks.of(member.name(), probe, leader)));
    }
    return found;
  }

  /** No endpoint has listed the members, so each stands for itself. */
  private static List<Finding> withoutMemberList(List<Probe> probes) {
    boolean hasQuorum = probes.stream().anyMatch(Probe::serves);
    var cluster = new ClusterView(0, probes.stream().map(ExaminedMember::of).toList());
    var found = new ArrayList<Finding>();
    for (var probe : probes) {
      if (!probe.serves()) {
        found.add(Availability.of(Level.ACT_NOW, probe.endpoint(), probe, hasQuorum, cluster));
      } else if (probe.status().isPresent()) {
        found.add(
            new Finding(
                Level.WARNING,
                probe.endpoint(),
                "does not list the members, so the others were not checked",
                "Learners do not list members. Add a voter to --endpoints."));
      }
    }
    found.addAll(ofRunning(cluster));
    return found;
  }

  private static Finding severalClusters(List<ClusterView> clusters) {
    return new Finding(
        Level.ACT_NOW,
        "--endpoints",
        "belong to different clusters: "
            + clusters.stream()
                .map(
                    cluster ->
                        "%x at revision %d (%s)"
                            .formatted(
                                cluster.id(),
                                cluster.probes().mapToLong(Probe::revision).max().orElse(0),
                                cluster
                                    .probes()
                                    .filter(probe -> probe.status().isPresent())
                                    .map(Probe::endpoint)
                                    .collect(Collectors.joining(", "))))
                .collect(Collectors.joining("; ")),
        "If they should be one cluster, a member was started empty or restored with other flags:"
            + " stop it, and keep its data. Otherwise check one cluster at a time.");
  }

  /** An endpoint that stands for none of the listed members. */
  private static Finding ofOutsider(Probe probe, List<ClusterView> clusters) {
    var cluster = clusters.getFirst();
    if (probe.isWaiting()) {
      boolean hasQuorum = new Availability(cluster).hasQuorum();
      return Availability.of(Level.WARNING, probe.endpoint(), probe, hasQuorum, cluster);
    }
    if (probe.responds()) {
      return new Finding(
          Level.WARNING,
          probe.endpoint(),
          "is running, but is not a member of the cluster",
          "It was removed or replaced, or left out of a recovery. Stop it, so that clients cannot"
              + " read stale data from it.");
    }
    var failure = probe.failure().orElseThrow();
    for (var member : clusters.stream().flatMap(one -> one.members().stream()).toList()) {
      if (probe.isOfOtherCluster()
          && member.member().getClientURLsList().stream().anyMatch(probe::isAt)) {
        return new Finding(
            Level.NOTE, // a tunnel or a loopback address explains it too
            member.name(),
            "advertises %s, which from this machine %s"
                .formatted(probe.endpoint(), failure.problem()),
            "Clients here that use the member list reach the wrong cluster. Correct its"
                + " --advertise-client-urls, unless you reach this member through a tunnel.");
      }
      if (member.member().getClientURLsList().stream().anyMatch(probe::isAt)) {
        return AddressChecks.ofAdvertised(member, probe.endpoint(), failure);
      }
    }
    String unpublished =
        Words.names(
            cluster.members().stream()
                .filter(one -> one.probe().isEmpty() && one.member().getClientURLsCount() == 0));
    return new Finding(
        Level.WARNING,
        probe.endpoint(),
        failure.problem(),
        unpublished.isEmpty()
            ? "No member advertises this address. If clients use it, add it to"
                + " --listen-client-urls. Otherwise remove it from --endpoints."
            : "This address may belong to %s. Run doctor again once every member has joined."
                .formatted(unpublished));
  }
}
