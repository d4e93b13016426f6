package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.api.etcdserverpb.DowngradeInfo;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.support.JavaRuntime;
import dev.keelson.server.support.ShellCommand;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Compares the members of a cluster with each other. */
final class ClusterChecks {
  private static final double SKEW_SECONDS = 2;
  private static final long FAR_BEHIND = 10_000;

  private final ClusterView cluster;
  private final List<Finding> found = new ArrayList<>();

  private ClusterChecks(ClusterView cluster) {
    this.cluster = cluster;
  }

  static List<Finding> of(ClusterView cluster) {
    var checks = new ClusterChecks(cluster);
    checks.checkAddresses();
    checks.checkVersions();
    checks.checkProtection();
    checks.checkClocks();
    checks.checkLag();
    checks.checkOrigins();
    checks.noteTimelines();
    checks.noteOutdatedJava();
    return checks.found;
  }

  private void find(Level level, String about, String problem, String advice) {
    found.add(new Finding(level, about, problem, advice));
  }

  private void checkAddresses() {
    if (cluster.members().stream()
        .flatMap(member -> member.member().getPeerURLsList().stream())
        .allMatch(ClusterChecks::isLoopback)) {
      return;
    }
    for (var member : cluster.members()) {
      for (String url : member.member().getPeerURLsList()) {
        if (isLoopback(url)) {
          find(
              Level.ACT_NOW,
              member.name(),
              "advertises the peer URL " + url + ", which other machines cannot reach",
              "Run %s with an address of its machine."
                  .formatted(
                      cluster.command(
                          ShellCommand.of("keelson member update", member.id())
                              .with("--peer-urls=URL"))));
        }
      }
      for (String url : member.member().getClientURLsList()) {
        if (isLoopback(url)) {
          find(
              Level.WARNING,
              member.name(),
              "advertises the client URL " + url + ", which other machines cannot reach",
              "Restart it with an address of its machine in --advertise-client-urls.");
        }
      }
    }
  }

  private static boolean isLoopback(String url) {
    try {
      String host = String.valueOf(URI.create(url).getHost());
      return host.equals("localhost") || host.startsWith("127.") || host.equals("[::1]");
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private void noteOutdatedJava() {
    var namesByVersion = new TreeMap<String, String>();
    for (var member : cluster.members()) {
      var metrics = member.metrics();
      for (var build : metrics.named("keelson_build_info")) {
        namesByVersion.merge(build.label("java"), member.name(), (a, b) -> a + ", " + b);
      }
    }
    for (var entry : namesByVersion.entrySet()) {
      var update = JavaRuntime.requiredUpdate(entry.getKey());
      if (update.isPresent()) {
        find(
            Level.NOTE,
            Finding.CLUSTER,
            "runs Java %s, which has published security flaws, on %s"
                .formatted(entry.getKey(), entry.getValue()),
            "Use Java %s or later, or a Keelson package that includes it.".formatted(update.get()));
      }
    }
  }

  private void checkVersions() {
    Optional<String> target =
        cluster
            .statuses()
            .map(StatusResponse::getDowngradeInfo)
            .filter(DowngradeInfo::getEnabled)
            .map(DowngradeInfo::getTargetVersion)
            .findFirst();
    if (target.isPresent()) {
      reportDowngrade(target.get());
      return;
    }
    var builds = new HashMap<String, String>();
    var versions = new HashMap<String, String>();
    for (var member : cluster.members()) {
      member.probe().ifPresent(probe -> builds.put(member.name(), probe.pages().build()));
      member
          .probe()
          .flatMap(Probe::status)
          .ifPresent(status -> versions.put(member.name(), status.getVersion()));
    }
    Builds.differences(builds)
        .or(() -> Builds.differences(versions))
        .map(all -> all + featureLevelLag().map("; "::concat).orElse(""))
        .or(this::featureLevelLag)
        .ifPresent(
            all ->
                find(
                    Level.WARNING,
                    Finding.CLUSTER,
                    "has an unfinished upgrade: " + all,
                    "Restart the remaining members with the new build, one at a time."));
  }

  /** Visible even if the member that holds the level back is down. */
  private Optional<String> featureLevelLag() {
    int supported = featureLevel("member");
    int agreed = featureLevel("cluster");
    // A new or restored cluster raises its level only after its first election.
    boolean hasLeader =
        cluster
            .probes()
            .flatMap(probe -> probe.status().stream())
            .anyMatch(status -> status.getLeader() != 0);
    // A member that has never joined holds it back whatever its build, and has its own finding.
    boolean allHaveJoined =
        cluster.members().stream().allMatch(one -> one.member().getClientURLsCount() > 0);
    return hasLeader && allHaveJoined && agreed < supported
        ? Optional.of(
            "the feature level is %d instead of %d until all members have run the new build"
                .formatted(agreed, supported))
        : Optional.empty();
  }

  private int featureLevel(String scope) {
    return cluster
        .probes()
        .flatMap(probe -> probe.metrics().named("keelson_feature_level").stream())
        .filter(sample -> sample.label("scope").equals(scope))
        .mapToInt(sample -> (int) sample.value())
        .max()
        .orElse(0);
  }

  /** A downgrade that was forgotten keeps the cluster at the old version. */
  private void reportDowngrade(String target) {
    boolean waits =
        cluster
            .statuses()
            .filter(status -> status.getDowngradeInfo().getEnabled())
            .anyMatch(status -> !status.getStorageVersion().equals(target));
    find(
        Level.WARNING,
        Finding.CLUSTER,
        "has a downgrade to version %s in progress%s"
            .formatted(target, waits ? ", which waits until all members are running" : ""),
        "%s, or cancel it with %s."
            .formatted(
                waits ? "Start the missing members" : "Restart each member with the older build",
                cluster.command("keelson downgrade cancel")));
  }

  /** A member that does not report a flag, such as an older build, is left out. */
  private void checkProtection() {
    var byFlag = new TreeMap<String, Map<String, String>>();
    for (var member : cluster.members()) {
      var metrics = member.metrics();
      for (var setting : metrics.named("keelson_protection_setting")) {
        byFlag
            .computeIfAbsent(setting.label("flag"), unused -> new HashMap<>())
            .put(member.name(), setting.label("value"));
      }
    }
    byFlag.forEach(
        (flag, values) ->
            Builds.differences(values)
                .ifPresent(
                    all ->
                        find(
                            Level.WARNING,
                            Finding.CLUSTER,
                            "has members that differ in --%s: %s".formatted(flag, all),
                            (flag.startsWith("audit")
                                    ? "Each member logs only the calls that it serves."
                                    : "Backups depend on which member is the leader.")
                                + " Restart the members that differ with the same flags as the"
                                + " others, one at a time.")));
  }

  /** Members that have separate locations may write to different timelines. */
  private void noteTimelines() {
    var writers = new TreeMap<String, List<ExaminedMember>>();
    for (var member : cluster.members()) {
      var metrics = member.metrics();
      for (var sample : metrics.named("keelson_backup_timeline")) {
        if (sample.value() > 0) {
          writers
              .computeIfAbsent(sample.label("timeline"), unused -> new ArrayList<>())
              .add(member);
        }
      }
    }
    writers.forEach(
        (timeline, members) ->
            find(
                Level.NOTE,
                Finding.CLUSTER,
                "saves its backups in timeline %s, written by %s"
                    .formatted(timeline, Words.names(members.stream())),
                "If the location holds several timelines, restore this one with --timeline=%s."
                    .formatted(timeline)));
  }

  private void checkClocks() {
    var skews =
        cluster
            .probes()
            .filter(probe -> !probe.metrics().named("keelson_clock_seconds").isEmpty())
            .mapToDouble(probe -> probe.pages().clockSkewSeconds())
            .summaryStatistics();
    if (skews.getCount() > 1 && skews.getMax() - skews.getMin() > SKEW_SECONDS) {
      find(
          Level.WARNING,
          Finding.CLUSTER,
          "has clocks that differ by %s s".formatted(Words.number(skews.getMax() - skews.getMin())),
          "Run NTP on each machine. Token and certificate expiry depends on the clock.");
    }
  }

  private void checkLag() {
    long newest = cluster.statuses().mapToLong(StatusResponse::getRaftIndex).max().orElse(0);
    for (var member : cluster.members()) {
      member
          .probe()
          .flatMap(Probe::status)
          .map(status -> newest - status.getRaftAppliedIndex())
          .filter(lag -> lag > FAR_BEHIND)
          .ifPresent(
              lag ->
                  find(
                      Level.WARNING,
                      member.name(),
                      "is %d Raft log entries behind".formatted(lag),
                      "If it has just started, wait. Otherwise check its disk and network."));
    }
  }

  /** Only a note, because it is the default. */
  private void checkOrigins() {
    String open =
        Words.names(
            cluster.members().stream()
                .filter(
                    member ->
                        member.probe().filter(one -> one.pages().allowsAnyOrigin()).isPresent()));
    if (!open.isEmpty()) {
      find(
          Level.NOTE,
          Finding.CLUSTER,
          "accepts requests from any web origin (CORS) on " + open,
          "Without authentication, any web page can write keys through a browser that can reach a"
              + " member. Restart the members with --cors=loopback, or with"
              + " --enable-grpc-gateway=false on older builds and etcd.");
    }
  }
}
