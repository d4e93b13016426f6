package dev.keelson.server.observability.metrics;

import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.server.api.http.ApiVersions;
import dev.keelson.server.cluster.version.BuildVersion;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.state.apply.StandbyRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** {@code etcd_server_*}: the member and its log. */
record ServerMeters(MetricSources sources) {
  void register(MetricFamilies families) {
    registerStanding(families);
    registerProposals(families);
    registerIdentity(families);
    registerBuild(families);
    registerAlarms(families);
    families.gauge(
        "etcd_debugging_auth_revision",
        "Current revision of the authentication store.",
        () -> sources.store().auth().published().current().revision());
    var health = sources.health();
    families.bareCounter(
        "etcd_server_health_success", "Number of successful /health checks.", health::healthy);
    families.bareCounter(
        "etcd_server_health_failures", "Number of failed /health checks.", health::unhealthy);
    families.gauge(
        "etcd_server_quota_backend_bytes",
        "Storage quota in bytes; 0 if there is no quota.",
        () -> Math.max(0, sources.quota().reportedBytes()));
  }

  private RaftStatus status() {
    return sources.stages().inbox().status();
  }

  private void registerStanding(MetricFamilies families) {
    var replica = sources.stages().replica().measures();
    families.gauge(
        "etcd_server_has_leader",
        "1 if this member knows a leader, otherwise 0.",
        () -> of(status().hasLeader()));
    families.gauge(
        "etcd_server_is_leader",
        "1 if this member is the leader, otherwise 0.",
        () -> of(status().isLeader()));
    families.gauge(
        "etcd_server_is_learner",
        "1 if this member is a learner, otherwise 0.",
        () -> of(status().role() == Role.LEARNER));
    families.counter(
        "etcd_server_leader_changes_seen_total",
        "Number of leader changes seen by this member.",
        replica::leaderChanges);
    families.counter(
        "etcd_server_heartbeat_send_failures_total",
        "Number of times that this leader sent no heartbeat for more than two intervals.",
        replica::lateHeartbeats);
    families.counter(
        "etcd_server_read_indexes_failed_total",
        "Number of failed read index requests.",
        replica::failedReads);
    families.counter(
        "etcd_server_slow_read_indexes_total",
        "Number of read index requests that got no response in time.",
        replica::slowReads);
  }

  private void registerProposals(MetricFamilies families) {
    var stages = sources.stages();
    families.gauge(
        "etcd_server_proposals_committed_total",
        "Index of the last committed Raft entry.",
        () -> status().commitIndex());
    families.gauge(
        "etcd_server_proposals_applied_total",
        "Index of the last applied Raft entry.",
        () -> sources.store().current().applied().index());
    families.gauge(
        "etcd_server_proposals_pending",
        "Number of proposals waiting for a result.",
        () -> stages.pending().size());
    families.counter(
        "etcd_server_proposals_failed_total",
        "Number of proposals that failed or whose outcome is unknown.",
        () -> stages.pending().failed());
    families.counter(
        "etcd_server_slow_apply_total",
        "Number of batches that took longer to apply than --warning-apply-duration.",
        () -> stages.apply().measures().slow());
  }

  private void registerIdentity(MetricFamilies families) {
    var id = Long.toHexString(sources.identity().memberId());
    families.gauges(
        "etcd_server_id",
        "Always 1. The label is the member ID in hexadecimal.",
        List.of("server_id"),
        sink -> sink.value(1, id));
    families.gauges(
        "etcd_server_version",
        "Always 1. The label is the etcd API version that this member serves.",
        List.of("server_version"),
        sink -> sink.value(1, ApiVersions.SERVER));
    families.gauges(
        "etcd_cluster_version",
        "Always 1. The label is the cluster version.",
        List.of("cluster_version"),
        sink -> {
          var cluster = sources.store().version().current();
          if (cluster.isDecided()) {
            sink.value(1, ClusterVersion.text(cluster.minor()));
          }
        });
    families.gauges(
        "keelson_feature_level",
        "The feature level that this member supports (member), that all members support"
            + " (cluster), and the highest that a request has used (used).",
        List.of("scope"),
        sink -> {
          var features = sources.store().version().current().features();
          sink.value(FeatureLevel.NEWEST.number(), "member");
          sink.value(features.agreed().getFeatureLevel(), "cluster");
          sink.value(features.usedLevel(), "used");
        });
  }

  private static void registerBuild(MetricFamilies families) {
    var build = BuildVersion.current();
    families.gauges(
        "keelson_build_info",
        "Always 1. The labels are the Keelson version, its commit and the Java version.",
        List.of("version", "commit", "java"),
        sink -> sink.value(1, build.version(), build.commit(), Runtime.version().toString()));
  }

  private void registerAlarms(MetricFamilies families) {
    families.gauges(
        "keelson_migration_standby",
        "1 while the cluster is the standby of a migration, and rejects the writes of clients.",
        List.of(),
        sink -> sink.value(sources.store().standby().isStandby() ? 1 : 0));
    families.gauge(
        "keelson_migration_standby_age_seconds",
        "Seconds since migrate last confirmed that this standby was current; -1 if it never has,"
            + " and 0 if the cluster is not a standby.",
        this::standbyAgeSeconds);
    families.gauges(
        "etcd_debugging_server_alarms",
        "1 for each active alarm, by member and type. Absent without alarms.",
        List.of("server_id", "alarm_type"),
        sink -> {
          // Clients may raise one alarm twice; it is reported once.
          var raised = new TreeMap<String, List<String>>();
          for (var alarm : sources.store().alarms().raised()) {
            var member = Long.toHexString(alarm.getMemberID());
            var kind = AlarmType.forNumber(alarm.getAlarmValue());
            var name = kind == null ? Integer.toString(alarm.getAlarmValue()) : kind.name();
            raised.put(member + name, new ArrayList<>(List.of(member, name)));
          }
          raised.values().forEach(labels -> sink.value(1, labels.getFirst(), labels.getLast()));
        });
  }

  private static double of(boolean condition) {
    return condition ? 1 : 0;
  }

  private double standbyAgeSeconds() {
    if (!sources.store().standby().isStandby()) {
      return 0;
    }
    try (var view = sources.store().openView()) {
      var progress = StandbyRegister.progressOf(view.content());
      long silence = sources.clusterSeconds().getAsLong() - progress.getTimeMillis() / 1_000;
      return progress.getTimeMillis() == 0
          ? -1
          : (double) (Math.max(0, silence) + progress.getLagSeconds());
    }
  }
}
