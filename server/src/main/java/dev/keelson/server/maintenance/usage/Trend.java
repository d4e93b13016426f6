package dev.keelson.server.maintenance.usage;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.keelson.api.usage.Forecast;
import dev.keelson.api.usage.HeatColumn;
import dev.keelson.api.usage.HeatMap;
import dev.keelson.api.usage.HeatRow;
import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The last scan, and samples of earlier scans. Immutable.
 *
 * @param samples at least one, oldest first
 */
record Trend(Summary summary, List<Sample> samples) {
  private static final int MAX_SAMPLES = 61;
  private static final int HEAT_ROWS = 20;
  private static final long SAMPLE_NANOS = MINUTES.toNanos(1);

  /** Three of Kubernetes' compaction cycles, so that history does not look like growth. */
  private static final long GROWTH_NANOS = MINUTES.toNanos(15);

  private static final long RECENT_NANOS = MINUTES.toNanos(2);
  private static final long MIN_FORECAST_NANOS = SECONDS.toNanos(20);
  private static final double HOUR_NANOS = (double) HOURS.toNanos(1);

  static Trend first(Summary summary) {
    return new Trend(summary, List.of(new Sample(summary, false)));
  }

  Trend with(Summary next) {
    var last = samples.getLast().mark;
    if (next.mark().nanos() - last.nanos() < SAMPLE_NANOS) {
      return new Trend(next, samples);
    }
    var kept = new ArrayList<>(samples);
    kept.add(new Sample(next, next.mark().revision() != last.revision()));
    if (kept.size() > MAX_SAMPLES) {
      kept.removeFirst();
    }
    return new Trend(next, List.copyOf(kept));
  }

  /** The sample from which growth until this time is measured. */
  Sample baseline(long nanos) {
    return before(nanos - GROWTH_NANOS);
  }

  /** The last sample up to this time, otherwise the oldest. */
  private Sample before(long nanos) {
    return samples.reversed().stream()
        .filter(sample -> sample.mark.nanos() - nanos <= 0)
        .findFirst()
        .orElse(samples.getFirst());
  }

  /** Empty unless the store is growing. */
  Optional<Forecast> forecast(StoreMark now, long quotaBytes) {
    var start = baseline(now.nanos()).mark;
    var recent = before(now.nanos() - RECENT_NANOS).mark;
    if (now.nanos() - start.nanos() < MIN_FORECAST_NANOS) {
      return Optional.empty();
    }
    // A bulk load that has ended is no trend: the store cannot grow faster than it is written.
    long rate =
        Math.min(
            perHour(now.storedBytes() - start.storedBytes(), start, now),
            perHour(now.writtenBytes() - recent.writtenBytes(), recent, now));
    if (rate <= 0) {
      return Optional.empty();
    }
    var forecast =
        Forecast.newBuilder()
            .setBytesPerHour(rate)
            .setMeasuredSeconds(NANOSECONDS.toSeconds(now.nanos() - start.nanos()));
    if (quotaBytes > 0) {
      double hours = (double) Math.max(0, quotaBytes - now.storedBytes()) / rate;
      forecast.setSecondsUntilFull((long) (hours * HOURS.toSeconds(1)));
    }
    addCause(forecast);
    return Optional.of(forecast.build());
  }

  private static long perHour(long bytes, StoreMark from, StoreMark to) {
    return (long) (bytes * HOUR_NANOS / (to.nanos() - from.nanos()));
  }

  private void addCause(Forecast.Builder forecast) {
    var start = baseline(summary.mark().nanos());
    var cause = summary.find(Bytes.EMPTY).orElseThrow().total;
    long all = start.growthOf(cause).orElse(0);
    if (all <= 0) {
      return;
    }
    for (var node : summary.nodes().values()) {
      if (node.total.prefix.length() > Math.max(cause.prefix.length(), 1)
          && start.growthOf(node.total).orElse(0) > all / 2) {
        cause = node.total;
      }
    }
    double growth = (double) start.growthOf(cause).orElse(all);
    long history = cause.historyBytes - start.historyBytes(cause.prefix);
    forecast
        .setPrefix(Prefixes.wire(cause.prefix))
        .setPrefixBytesPerHour((long) (forecast.getBytesPerHour() * Math.min(1, growth / all)))
        .setHistoryShare(Math.clamp(history / growth, 0, 1));
  }

  HeatMap heatMap(Bytes prefix, long nowNanos) {
    var map = HeatMap.newBuilder();
    for (int at = 1; at < samples.size(); at++) {
      long end = samples.get(at).mark.nanos();
      map.addColumns(
          HeatColumn.newBuilder()
              .setAgeMillis(NANOSECONDS.toMillis(nowNanos - end))
              .setMillis(NANOSECONDS.toMillis(end - samples.get(at - 1).mark.nanos())));
    }
    summary.childrenOf(prefix).stream()
        .sorted(Tally.LARGEST_FIRST)
        .limit(Breakdown.MAX_LIMIT)
        .map(child -> heatRow(child.prefix))
        .filter(row -> row.sum > 0)
        .sorted(Comparator.comparingLong(Heat::sum).reversed())
        .limit(HEAT_ROWS)
        .forEach(heat -> map.addRows(heat.row));
    return map.build();
  }

  private record Heat(HeatRow row, long sum) {}

  private Heat heatRow(Bytes prefix) {
    var cells = samples.stream().skip(1).map(sample -> sample.writtenBytes(prefix)).toList();
    var row = HeatRow.newBuilder().setPrefix(Prefixes.wire(prefix)).addAllWrittenBytes(cells);
    return new Heat(row.build(), cells.stream().mapToLong(Long::longValue).sum());
  }
}
