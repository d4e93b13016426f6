package dev.keelson.benchextra.results;

import static dev.keelson.benchextra.results.Figures.number;

import dev.keelson.bench.report.Spread;
import dev.keelson.bench.suite.Store;
import java.util.List;
import java.util.Locale;

/** Kubernetes nodes and objects against the resources of a member. */
record CapacityTable(Figures figures) {
  private static final List<Integer> MEASURED_NODES = List.of(1_000, 5_000, 10_000);

  /** The node, its lease and five pods. */
  private static final int OBJECTS_PER_NODE = 7;

  /** Latency counts from the scheduled send time, so it also reveals a growing backlog. */
  private static final int MAX_P99_MILLIS = 1_000;

  boolean isMeasured() {
    return MEASURED_NODES.stream().allMatch(nodes -> Double.isFinite(median(nodes, "p99, ms")));
  }

  String text() {
    var text =
        new StringBuilder(
            """
            Resources are the average of three native members with mutual TLS, during 15 s of
            [simulated Kubernetes traffic](internals/benchmarking.md#capacity) with five pods
            per node. Add [headroom and space for history](operate/sizing.md).

            | Nodes | Objects | Cores | Peak memory, MiB | Disk, MiB | p99, ms | Basis |
            |--:|--:|--:|--:|--:|--:|---|
            """);
    int sustained = 0;
    for (int nodes : MEASURED_NODES) {
      double p99 = median(nodes, "p99, ms");
      boolean keptUp = p99 <= MAX_P99_MILLIS && spread(nodes, "failed, calls").max() == 0;
      text.append(row(nodes, nodes, p99, keptUp ? "Measured" : "Measured, **overloaded**"));
      sustained = keptUp ? nodes : sustained;
    }
    if (sustained > 0) {
      text.append(row(2 * sustained, sustained, Double.NaN, "**Extrapolated**"));
      text.append(
          """

          The extrapolation doubles the cores and disk of %s nodes.
          It assumes one machine per member, and is untested. Treat its cores as a minimum, because
          the measured members competed with the clients for the CPU.
          """
              .formatted(number(sustained)));
    }
    return text.toString();
  }

  private String row(int nodes, int measured, double p99, String basis) {
    double scale = (double) nodes / measured;
    return ResultsMarkdown.row(
        number(nodes),
        number(nodes * OBJECTS_PER_NODE),
        number(scale * median(measured, "CPU of a member, cores")),
        number(nodes == measured ? median(nodes, "peak memory of a member, MiB") : Double.NaN),
        number(scale * median(measured, "disk space of a member, MiB")),
        number(p99),
        basis);
  }

  private double median(int nodes, String figure) {
    return spread(nodes, figure).median();
  }

  private Spread spread(int nodes, String figure) {
    String title = String.format(Locale.ROOT, "with %,d nodes: %s", nodes, figure);
    return figures.spread(Step.CAPACITY, Store.NATIVE, title);
  }
}
