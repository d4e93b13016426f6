package dev.keelson.server.observability.metrics;

import dev.keelson.server.support.measure.Distribution;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.MetricType;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/**
 * Registers metric families under exactly the given names; their values are read at each scrape.
 * They are Prometheus' own collectors, in the registry below Micrometer's. Micrometer removes
 * {@code _total} from names of gauges, which several of etcd's have, and fills only its own
 * histograms.
 */
final class MetricFamilies {
  private final PrometheusRegistry registry;
  private final List<BareCounter> bareCounters = new ArrayList<>();

  /** Receives the values of a family with their labels. */
  @FunctionalInterface
  interface Sink {
    void value(double value, String... labelValues);
  }

  /** Receives the distributions of a family with their labels. */
  @FunctionalInterface
  interface DistributionSink {
    void distribution(Distribution distribution, String... labelValues);
  }

  /**
   * A counter whose name does not end with {@code _total}, like a few of etcd's. The library cannot
   * write one.
   */
  record BareCounter(String name, String help, DoubleSupplier value) {
    String text() {
      return "# HELP %s %s\n# TYPE %s counter\n%s %s\n"
          .formatted(name, help, name, name, value.getAsDouble());
    }
  }

  MetricFamilies(PrometheusRegistry registry) {
    this.registry = registry;
  }

  void gauge(String name, String help, DoubleSupplier value) {
    gauges(name, help, List.of(), sink -> sink.value(value.getAsDouble()));
  }

  void gauges(String name, String help, List<String> labels, Consumer<Sink> values) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels.toArray(String[]::new))
        .callback(callback -> values.accept(callback::call))
        .register(registry);
  }

  void counter(String name, String help, DoubleSupplier value) {
    counters(name, help, List.of(), sink -> sink.value(value.getAsDouble()));
  }

  void counters(String name, String help, List<String> labels, Consumer<Sink> values) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels.toArray(String[]::new))
        .callback(callback -> values.accept(callback::call))
        .register(registry);
  }

  void bareCounter(String name, String help, DoubleSupplier value) {
    bareCounters.add(new BareCounter(name, help, value));
  }

  List<BareCounter> bareCounters() {
    return bareCounters;
  }

  void histogram(String name, String help, Distribution distribution) {
    histograms(name, help, List.of(), sink -> sink.distribution(distribution));
  }

  void histograms(
      String name, String help, List<String> labels, Consumer<DistributionSink> distributions) {
    var metadata = new MetricMetadata(name, help);
    var names = labels.toArray(String[]::new);
    registry.register(
        new Collector() {
          @Override
          public MetricFamilyDescriptor getMetricFamilyDescriptor() {
            // With metadata, so that a duplicate name is refused at once.
            return MetricFamilyDescriptor.of(MetricType.HISTOGRAM, metadata, labels);
          }

          @Override
          public MetricSnapshot collect() {
            var points = new ArrayList<HistogramDataPointSnapshot>();
            distributions.accept(
                (distribution, values) ->
                    points.add(point(distribution, Labels.of(names, values))));
            return new HistogramSnapshot(metadata, points);
          }
        });
  }

  private static HistogramDataPointSnapshot point(Distribution distribution, Labels labels) {
    double[] bounds = distribution.upperBounds();
    double[] withInfinity = Arrays.copyOf(bounds, bounds.length + 1);
    withInfinity[bounds.length] = Double.POSITIVE_INFINITY;
    return HistogramDataPointSnapshot.builder()
        .classicHistogramBuckets(ClassicHistogramBuckets.of(withInfinity, distribution.counts()))
        .sum(distribution.sum())
        .labels(labels)
        .build();
  }
}
