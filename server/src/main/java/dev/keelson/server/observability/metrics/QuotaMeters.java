package dev.keelson.server.observability.metrics;

import dev.keelson.api.quota.PrefixUsage;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.server.api.fair.RateMeasures;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.quota.QuotaReport;
import dev.keelson.server.state.quota.QuotaRules;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * {@code keelson_quota_*}. The labels name rules and never the prefixes of clients, because {@code
 * /metrics} requires no authentication.
 */
record QuotaMeters(LiveStore store, RateMeasures rates, LongSupplier clusterSeconds) {
  void register(MetricFamilies families) {
    families.gauges(
        "keelson_quota_usage_ratio",
        "Usage of a quota's fullest prefix divided by its limit of keys or bytes. Requires a"
            + " quota.",
        List.of("pattern", "resource", "mode"),
        sink -> {
          try (var view = store.openView()) {
            for (var quota : QuotaReport.of(view.content(), Integer.MAX_VALUE)) {
              report(sink, quota, "keys", PrefixUsage::getKeys, quota.getRule().getMaxKeys());
              report(sink, quota, "bytes", PrefixUsage::getBytes, quota.getRule().getMaxBytes());
            }
          }
        });
    families.gauges(
        "keelson_quota_rejecting",
        "1 for each quota that blocks a client, or whose rate has rejected a call on this member in"
            + " the last minute. The rule is a pattern, or the fingerprint of a client's quota."
            + " Requires a quota.",
        List.of("kind", "rule"),
        this::reportRejecting);
    families.counters(
        "keelson_quota_exceeded_total",
        "Writes over a size quota that this member applied: rejected, or accepted by a warn-only"
            + " rule (warned).",
        List.of("result"),
        sink -> {
          sink.value((double) store.quotas().rejectedWrites(), "rejected");
          sink.value((double) store.quotas().warnedWrites(), "warned");
        });
  }

  private void reportRejecting(MetricFamilies.Sink sink) {
    long now = TimeUnit.SECONDS.toMillis(clusterSeconds.getAsLong());
    var rules = store.quotas().rules();
    for (var rule : rules.all()) {
      sink.value(
          !rule.getWarnOnly() && rates.isRejecting(rule, now) ? 1 : 0,
          "prefix_rate",
          rule.getPattern());
    }
    for (var rule : rules.clients()) {
      boolean rejects =
          !rule.getWarnOnly()
              && !QuotaRules.isExpired(rule, now)
              && (rule.getBlocked() || rates.isRejecting(rule, now));
      sink.value(
          rejects ? 1 : 0,
          rule.getBlocked() ? "block" : "client_rate",
          QuotaRules.fingerprint(rule));
    }
  }

  private static void report(
      MetricFamilies.Sink sink,
      QuotaStatus quota,
      String resource,
      ToLongFunction<PrefixUsage> usage,
      long limit) {
    if (limit > 0) {
      long highest = quota.getPrefixesList().stream().mapToLong(usage).max().orElse(0);
      var rule = quota.getRule();
      sink.value(
          QuotaReport.ratio(highest, limit),
          rule.getPattern(),
          resource,
          rule.getWarnOnly() ? "warn" : "enforce");
    }
  }
}
