package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.health.Condition;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the members that do not serve, and whether the others still are a quorum. */
final class Availability {
  private final ClusterView cluster;
  private final long voters;
  private final long serving;
  private final long quorum;

  Availability(ClusterView cluster) {
    this.cluster = cluster;
    this.voters = voters().count();
    this.quorum = voters / 2 + 1;
    this.serving = voters().filter(member -> member.serves() || isSeenByPeers(member)).count();
  }

  private Stream<ExaminedMember> voters() {
    return cluster.members().stream().filter(ExaminedMember::votes);
  }

  boolean hasQuorum() {
    return serving >= quorum;
  }

  List<Finding> findings() {
    var found = new ArrayList<Finding>();
    if (!hasQuorum() && cluster.probes().allMatch(Waiting::waitsForQuorum)) {
      found.add(noQuorum());
    }
    cluster.members().stream()
        .filter(member -> member.has(Condition.CANNOT_COMMIT))
        .forEach(leader -> found.add(cannotCommit(leader)));
    for (var member : cluster.members()) {
      if (isSeenByPeers(member)) {
        found.add(unreachableFromHere(member));
      } else if (!member.serves() && (hasQuorum() || !onlyLacksLeader(member))) {
        found.add(absent(member));
      }
    }
    return found;
  }

  private static boolean onlyLacksLeader(ExaminedMember member) {
    return member.probe().filter(probe -> probe.responds() && !probe.isWaiting()).isPresent();
  }

  private Finding cannotCommit(ExaminedMember leader) {
    return new Finding(
        Level.ACT_NOW,
        Finding.CLUSTER,
        "cannot commit, and writes fail: its leader %s lacks a majority that stores them%s"
            .formatted(leader.name(), stalledWals()),
        NotReadyReason.Code.CANNOT_COMMIT.advice().orElseThrow());
  }

  private String stalledWals() {
    String names = Words.names(voters().filter(member -> member.has(Condition.WAL_STALLED)));
    return names.isEmpty() ? "" : "; the WAL disk is stalled on " + names;
  }

  private Finding noQuorum() {
    var running = voters().filter(Availability::onlyLacksLeader).toList();
    if (running.size() >= quorum) {
      return new Finding(
          Level.ACT_NOW,
          Finding.CLUSTER,
          "has no leader although %s are running, and writes fail%s"
              .formatted(Words.names(running.stream()), stalledWals()),
          stalledWals().isEmpty()
              ? "If an election is in progress, run doctor again. Otherwise restore connectivity"
                  + " between the peer URLs, and check the server logs for refused peers."
              : "A member cannot vote while its WAL disk is stalled. Check that disk, and start any"
                  + " member that is down.");
    }
    return new Finding(
        Level.ACT_NOW,
        Finding.CLUSTER,
        "has no quorum, and writes fail: it needs %d of %d voters and has %s"
            .formatted(
                quorum,
                voters,
                running.isEmpty() ? "none" : "only " + Words.names(running.stream())),
        "Start the missing members on their data directories. " + Waiting.RECOVER);
  }

  /** A member that this machine cannot reach is not down if a serving member is connected to it. */
  private boolean isSeenByPeers(ExaminedMember member) {
    boolean mayBeLocal =
        member
            .probe()
            .map(
                probe ->
                    !probe.responds()
                        && probe.failure().map(Failure::kind).stream()
                            .noneMatch(
                                kind ->
                                    kind == Failure.Kind.NO_RESPONSE
                                        || kind == Failure.Kind.TLS_EXPIRED))
            .orElse(member.member().getClientURLsCount() > 0);
    return mayBeLocal
        && cluster
            .probes()
            .anyMatch(peer -> peer.serves() && peer.isConnectedTo(member.member().getID()));
  }

  private static Finding unreachableFromHere(ExaminedMember member) {
    var failure = member.probe().flatMap(Probe::failure);
    return new Finding(
        Level.WARNING,
        member.name(),
        "is connected to its peers, but was not checked: %s %s"
            .formatted(
                String.join(", ", member.member().getClientURLsList()),
                failure
                    .map(Failure::problem)
                    .orElse("was published during this check, or reaches a different member")),
        failure
            .filter(Failure::wasReached)
            .map(Failure::advice)
            .orElse(
                "If it is starting or stopping, run doctor again. Otherwise add an address that"
                    + " reaches it to --endpoints, or correct its --advertise-client-urls."));
  }

  private Finding absent(ExaminedMember member) {
    boolean isUrgent = member.votes() && serving <= quorum;
    boolean commits = hasQuorum() && voters().noneMatch(one -> one.has(Condition.CANNOT_COMMIT));
    String risk = isUrgent && commits ? " One more failure will stop writes." : "";
    var finding = explain(member, isUrgent ? Level.ACT_NOW : Level.WARNING);
    return new Finding(finding.level(), member.name(), finding.problem(), finding.advice() + risk);
  }

  private Finding explain(ExaminedMember member, Level level) {
    String name = member.name();
    if (member.probe().isPresent()) {
      var probe = member.probe().get();
      return ofOtherTimeline(member, probe)
          .or(() -> withNewerData(member, probe))
          .orElseGet(() -> of(level, name, probe, hasQuorum(), cluster));
    }
    if (member.member().getClientURLsCount() > 0) {
      return displaced(member, level);
    }
    String peerUrls = String.join(", ", member.member().getPeerURLsList());
    // A learner that an operator has added has no name until it publishes its client URLs.
    if (!member.votes() && !member.member().getName().isEmpty()) {
      return new Finding(
          level,
          name,
          "has not finished joining the cluster; its peer URL is " + peerUrls,
          "If it is running, run doctor again in a minute. Its /health endpoint reports what it is"
              + " waiting for. Otherwise start it.");
    }
    String problem = "has never joined the cluster; its peer URL is " + peerUrls;
    if (cluster.probes().anyMatch(Waiting::startedEmpty)) {
      return new Finding(level, name, problem, Waiting.KEEP);
    }
    return new Finding(
        level,
        name,
        problem,
        ("Start it. If it is running, add its client URL to --endpoints. %s If it was added by"
                + " mistake, run %s.")
            .formatted(ifItExits(cluster), cluster.command("keelson member remove", member.id())));
  }

  /** Another ID responds at its client URL. During a rejoin, the cluster lists both of its IDs. */
  private Finding displaced(ExaminedMember member, Level level) {
    for (var other : cluster.members()) {
      if (Lineage.areRelated(member.member().getID(), other.member().getID())) {
        return new Finding(
            level,
            member.name(),
            "is being replaced by its new ID " + other.id(),
            NotReadyReason.Code.REJOINING.advice().orElseThrow());
      }
    }
    return new Finding(
        level,
        member.name(),
        "is not running at %s: another member responds there"
            .formatted(String.join(", ", member.member().getClientURLsList())),
        "Start it on its own data directory, and check its --advertise-client-urls.");
  }

  /**
   * A member publishes its client URLs through the Raft log. If it has applied that entry, but the
   * leader has not, their logs differ.
   */
  private Optional<Finding> ofOtherTimeline(ExaminedMember member, Probe probe) {
    var ofLeader = cluster.leader().flatMap(ExaminedMember::probe).map(Probe::members);
    long id = member.member().getID();
    boolean isPublished =
        probe.members().stream().anyMatch(one -> one.getID() == id && one.getClientURLsCount() > 0);
    boolean isNewToLeader =
        ofLeader.orElse(List.of()).stream()
            .anyMatch(one -> one.getID() == id && one.getClientURLsCount() == 0);
    if (!isPublished || !isNewToLeader) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Level.ACT_NOW,
            member.name(),
            ("holds data of another timeline, at revision %d: the other members were restored or"
                    + " started empty without it")
                .formatted(probe.revision()),
            "Stop it, because it serves serializable reads from that data. Move its data directory"
                + " aside, and keep it until you have checked the cluster's data. Then start the"
                + " member with an empty directory, and it rejoins."));
  }

  /** The others were restored from an older backup, or started empty, and have elected a leader. */
  private Optional<Finding> withNewerData(ExaminedMember member, Probe probe) {
    var served = cluster.probes().filter(Probe::serves).mapToLong(Probe::revision).max();
    if (!probe.isWaiting() || served.isEmpty() || probe.revision() <= served.getAsLong()) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Level.ACT_NOW,
            member.name(),
            "has data that the cluster lacks: %s is at revision %d, the serving members at %d"
                .formatted(probe.endpoint(), probe.revision(), served.getAsLong()),
            "Keep its data. " + NotReadyReason.RESTORE_ALL));
  }

  /** Explains a process that does not serve. */
  static Finding of(
      Level level, String about, Probe probe, boolean hasQuorum, ClusterView cluster) {
    if (probe.isWaiting()) {
      return new Finding(
          level, about, Waiting.problem(probe), Waiting.advice(probe, hasQuorum, cluster));
    }
    if (probe.responds()) {
      return new Finding(level, about, "has no leader", Waiting.advice(probe, hasQuorum, cluster));
    }
    var failure = probe.failure().orElseThrow();
    String more = failure.kind() == Failure.Kind.UNREACHABLE ? " " + ifItExits(cluster) : "";
    return new Finding(level, about, failure.problem(), failure.advice() + more);
  }

  private static String ifItExits(ClusterView cluster) {
    return "If it exits at start, run %s on its machine."
        .formatted(
            cluster.probes().anyMatch(Probe::serves)
                ? cluster.command("keelson doctor DATA_DIR")
                : "`keelson doctor DATA_DIR`");
  }
}
