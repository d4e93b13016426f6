package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.api.net.ClientSelectors;
import dev.keelson.server.state.quota.QuotaRules;
import dev.keelson.server.support.ShellCommand;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/** Finds quotas that reject calls, or have a prefix that is near its size limit. */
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

  static List<Finding> rejecting(ClusterView cluster) {
    return cluster
        .probes()
        .flatMap(probe -> probe.metrics().named("keelson_quota_rejecting").stream())
        .filter(sample -> sample.value() > 0)
        .distinct()
        .map(sample -> rejection(sample, cluster))
        .toList();
  }

  private static Finding rejection(MetricsPage.Sample sample, ClusterView cluster) {
    String rule = sample.label("rule");
    String problem =
        sample.label("kind").equals("block")
            ? "rejects all reads, writes and watches of that client"
            : "has rejected calls over its rate in the last minute";
    UnaryOperator<String> change =
        command -> "Unless that is intended, change the quota, or run " + command + ".";
    if (sample.label("kind").equals("prefix_rate")) {
      return Finding.impairment(
          "quota " + rule, problem, change.apply(cluster.command("keelson quota delete", rule)));
    }
    return cluster
        .probes()
        .flatMap(probe -> probe.clientRules().stream())
        .filter(known -> QuotaRules.fingerprint(known).equals(rule))
        .findFirst()
        .map(known -> ClientSelectors.text(known.getClient()))
        .map(
            client ->
                Finding.impairment(
                    "quota of client " + client,
                    problem,
                    change.apply(
                        cluster.command(
                            ShellCommand.of("keelson quota delete").with("--client=" + client)))))
        .orElseGet(
            () ->
                Finding.impairment(
                    "quota of a client",
                    problem,
                    "Run %s as root to see the client."
                        .formatted(cluster.command("keelson quota list"))));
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
            + cluster.command("keelson quota list")
            + " to see the prefix. Delete keys there, or raise the limit with `keelson quota"
            + " set`.",
        enforced && sample.value() >= 1);
  }
}
