package dev.keelson.server.observability.metrics;

import com.google.protobuf.TextFormat;
import dev.keelson.api.usage.Space;
import dev.keelson.server.maintenance.usage.SpaceScan;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * {@code keelson_usage_*}: the largest prefixes.
 *
 * @param scan empty without {@code --metrics-prefixes}, because anyone may read the metrics
 */
record UsageMeters(Optional<SpaceScan> scan) {
  private static final int PREFIXES = 20;

  void register(MetricFamilies families) {
    register(families, "keelson_usage_keys", "Keys", Space::getKeys);
    register(
        families, "keelson_usage_live_bytes", "Bytes of current versions", Space::getLiveBytes);
    register(families, "keelson_usage_history_bytes", "Bytes of history", Space::getHistoryBytes);
  }

  private void register(
      MetricFamilies families, String name, String what, ToLongFunction<Space> figure) {
    families.gauges(
        name,
        what + " under each of the 20 largest prefixes. Requires --metrics-prefixes.",
        List.of("prefix"),
        sink -> {
          for (var space : scan.map(known -> known.largestGroups(PREFIXES)).orElse(List.of())) {
            sink.value(
                (double) figure.applyAsLong(space), TextFormat.escapeBytes(space.getPrefix()));
          }
        });
  }
}
