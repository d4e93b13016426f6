package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.health.Condition;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the members that lag or have a slow disk, with the figures of their peers. */
final class SlowMembers {
  private static final double SLOW_MEAN_SECONDS = 0.01;

  /** As in the alert KeelsonSlowLogDisk. */
  private static final double SLOW_RECENT_SECONDS = 0.05;

  // Multiples of a peer's figure.
  private static final double ABOVE = 2;
  private static final double FAR_ABOVE = 4;

  /** As in the alert KeelsonMemberLags. */
  private static final double LAG_SECONDS = 3;

  /** A member that sheds its clients and lags less is recovering. */
  private static final double STILL_BEHIND_SECONDS = 1;

  /** One measurement of one member, in seconds. */
  private record Figure(String member, double seconds, boolean isHigh) {}

  private final ClusterView cluster;
  private final List<Figure> lags = new ArrayList<>();
  private final List<Figure> syncs = new ArrayList<>();

  private SlowMembers(ClusterView cluster) {
    this.cluster = cluster;
    for (var member : cluster.members()) {
      var metrics = member.metrics();
      metrics
          .values("keelson_member_lag_seconds")
          .forEach(lag -> lags.add(new Figure(member.name(), lag, lag > LAG_SECONDS)));
      sync(member.name(), metrics).ifPresent(syncs::add);
    }
  }

  /** etcd, older builds and members with few writes have only the mean since their start. */
  private static Optional<Figure> sync(String member, MetricsPage metrics) {
    double count = metrics.values("etcd_disk_wal_fsync_duration_seconds_count").sum();
    double sum = metrics.values("etcd_disk_wal_fsync_duration_seconds_sum").sum();
    double mean = count > 0 ? sum / count : 0;
    double recent = metrics.values("keelson_wal_recent_latency_seconds").sum();
    double seconds = recent > 0 ? recent : mean;
    // The recent latency has few samples, so it needs a higher limit unless the mean confirms it.
    double limit = mean > SLOW_MEAN_SECONDS ? SLOW_MEAN_SECONDS : SLOW_RECENT_SECONDS;
    return Optional.of(new Figure(member, seconds, seconds > limit)).filter(unused -> seconds > 0);
  }

  static List<Finding> of(ClusterView cluster) {
    var checks = new SlowMembers(cluster);
    return Stream.concat(
            cluster.members().stream().flatMap(member -> checks.ofMember(member).stream()),
            checks.ofAll())
        .toList();
  }

  private Optional<Finding> ofMember(ExaminedMember member) {
    String name = member.name();
    var lag = figureOf(name, lags);
    var slowSync = figureOf(name, syncs).filter(one -> standsOut(one, syncs));
    var syncText =
        slowSync.map(one -> "a WAL sync takes " + compare(one, syncs, SlowMembers::millis));
    String figures =
        lag.map(one -> ": its lag is " + compare(one, lags, SlowMembers::seconds)).orElse("")
            + syncText.map("; "::concat).orElse("");
    if (member.has(Condition.DISK_LOW)) {
      // A suspended member lags by design, and has its own finding.
      return member.probe().filter(probe -> !probe.isWaiting()).map(unused -> lowOnDiskSpace(name));
    }
    if (member.sheds()) {
      boolean isBehind = lag.filter(one -> one.seconds < STILL_BEHIND_SECONDS).isEmpty();
      return Optional.of(
          new Finding(
              isBehind && member.votes() ? Level.ACT_NOW : Level.WARNING,
              name,
              "sheds its clients" + figures,
              NotReadyReason.Code.SHEDDING.advice().orElseThrow()
                  + (cluster.members().size() > 1
                      ? ""
                      : " To check the other members, add them to --endpoints.")));
    }
    if (lag.filter(one -> standsOut(one, lags)).isPresent()) {
      return Optional.of(
          new Finding(
              Level.WARNING,
              name,
              "does not keep up"
                  + figures
                  + (member.has(Condition.WAL_STALLED) ? "; its WAL disk is stalled" : ""),
              "If it has just started, wait. Otherwise check its disk latency, CPU load and"
                  + " network."));
    }
    return syncText.map(
        text ->
            new Finding(
                Level.WARNING,
                name,
                "has a slow disk: " + text,
                "Move other programs off this disk. Or stop the member, move the files of its WAL"
                    + " (member/wal by default) to a faster disk, and start it with --wal-dir."));
  }

  private static Finding lowOnDiskSpace(String name) {
    return new Finding(
        Level.ACT_NOW,
        name,
        "is low on disk space, and keeps replicating while the cluster needs it",
        "Delete other files on its disk, or enlarge the disk. If another member is down or stalled,"
            + " restore it, so that this one can suspend replication.");
  }

  private Stream<Finding> ofAll() {
    var found = Stream.<Finding>builder();
    if (isShared(lags)) {
      found.add(
          new Finding(
              Level.WARNING,
              Finding.CLUSTER,
              "does not keep up: the lag is " + list(lags.stream(), SlowMembers::seconds),
              "Check the disks and the CPU load of all members. To find the busiest clients, run "
                  + cluster.command("keelson top")
                  + "."));
    }
    if (isShared(syncs)) {
      found.add(
          new Finding(
              Level.WARNING,
              Finding.CLUSTER,
              "has slow disks: a WAL sync takes " + list(syncs.stream(), SlowMembers::millis),
              "Reduce the write load, or move the WAL of each member to a faster disk with"
                  + " --wal-dir, one member at a time."));
    }
    return found.build();
  }

  private static Optional<Figure> figureOf(String member, List<Figure> all) {
    return all.stream().filter(one -> one.member.equals(member)).findFirst();
  }

  /** Whether figures are high, but no single member is to blame. */
  private static boolean isShared(List<Figure> all) {
    return all.stream().anyMatch(Figure::isHigh)
        && all.stream().noneMatch(one -> standsOut(one, all));
  }

  /** If all figures are high, only one that is far above all others stands out. */
  private static boolean standsOut(Figure own, List<Figure> all) {
    if (all.stream().allMatch(Figure::isHigh)) {
      return peersOf(own, all).allMatch(peer -> own.seconds > FAR_ABOVE * peer.seconds);
    }
    // The limits differ, so a larger figure may not count as high.
    return own.isHigh
        && peersOf(own, all).anyMatch(peer -> own.seconds > ABOVE * peer.seconds)
        && peersOf(own, all).allMatch(peer -> peer.isHigh || peer.seconds < own.seconds);
  }

  private static Stream<Figure> peersOf(Figure own, List<Figure> all) {
    return all.stream().filter(one -> !one.equals(own));
  }

  private static String compare(Figure own, List<Figure> all, Function<Figure, String> unit) {
    String peers = list(peersOf(own, all), unit);
    return unit.apply(own) + (peers.isEmpty() ? "" : ", compared with " + peers);
  }

  private static String list(Stream<Figure> figures, Function<Figure, String> unit) {
    return figures
        .map(one -> unit.apply(one) + " on " + one.member)
        .collect(Collectors.joining(", "));
  }

  private static String seconds(Figure figure) {
    return Words.number(figure.seconds) + " s";
  }

  private static String millis(Figure figure) {
    return Words.number(figure.seconds * 1_000) + " ms";
  }
}
