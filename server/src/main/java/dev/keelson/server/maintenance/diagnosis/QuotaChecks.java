package dev.keelson.server.maintenance.diagnosis;

import java.util.Comparator;
import java.util.List;

/** Finds quotas with a prefix that is near its size limit. */
final class QuotaChecks {
  private static final double NEARLY_FULL = 0.9;

  private QuotaChecks() {}

  /** Usage is replicated, so the member with the newest data speaks for the cluster. */
  static List<Finding> of(ClusterView cluster) {
    return cluster
        .probes()
        .filter(probe -> !probe.metrics().samples().isEmpty())
        .max(Comparator.comparingLong(Probe::revision))
        .stream()
        .flatMap(probe -> probe.metrics().named("keelson_quota_usage_ratio").stream())
        .filter(sample -> sample.value() >= NEARLY_FULL)
        .map(sample -> finding(sample, cluster))
        .toList();
  }

  private static Finding finding(MetricsPage.Sample sample, ClusterView cluster) {
    boolean enforced = sample.label("mode").equals("enforce");
    return new Finding(
        enforced ? Finding.Level.WARNING : Finding.Level.NOTE,
        "quota " + sample.label("pattern"),
        "has a prefix at %d%% of its limit of %s"
            .formatted((long) (sample.value() * 100), sample.label("resource")),
        (enforced ? "New keys in that prefix are rejected at 100%." : "The quota only warns.")
            + " Run "
            + cluster.command("quota list")
            + " to see the prefix. Delete keys there, or raise the limit with `keelson quota"
            + " set`.");
  }
}
