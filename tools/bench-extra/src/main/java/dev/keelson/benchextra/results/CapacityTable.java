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

  /** Each row at least doubles the load. If CPU use grows by less than this, no CPU was free. */
  private static final double MIN_CPU_GROWTH = 1.1;

  private static final String CORES = "CPU of a member, cores";
  private static final String ANONYMOUS = "peak memory of a member, anonymous MiB";
  private static final String BUSIEST = "CPU of the busiest thread, cores";

  /** The rest of the core is headroom for bursts. */
  private static final double THREAD_LIMIT = 0.5;

  boolean isMeasured() {
    return has("p99, ms");
  }

  boolean hasEstimate() {
    return has(BUSIEST);
  }

  private boolean has(String figure) {
    return MEASURED_NODES.stream().allMatch(nodes -> Double.isFinite(median(nodes, figure)));
  }

  String text() {
    var text = new StringBuilder();
    int sustained = 0;
    for (int nodes : MEASURED_NODES) {
      double p99 = median(nodes, "p99, ms");
      boolean keptUp = p99 <= MAX_P99_MILLIS && spread(nodes, "failed, calls").max() == 0;
      if (!keptUp) {
        text.append(row(nodes, "Measured, **overloaded**"));
      } else if (sustained > 0
          && median(nodes, CORES) < MIN_CPU_GROWTH * median(sustained, CORES)) {
        text.append(row(nodes, "Measured, CPU saturated"));
      } else {
        text.append(row(nodes, "Measured"));
        sustained = nodes;
      }
    }
    String conclusion =
        sustained > 0
            ? "The largest load that left CPU time free had %s nodes.".formatted(number(sustained))
            : "Every load was too large for this machine.";
    return """
    %s

    Resources are the average of three native members with mutual TLS, during 15 s of
    [simulated Kubernetes traffic](internals/benchmarking.md#capacity).
    Add [headroom and space for history](operate/sizing.md).

    | Nodes | Objects | Cores | Busiest thread, cores | Peak resident MiB%s | Disk, MiB \
    | p99, ms | Basis |
    |--:|--:|--:|--:|--:|--:|--:|---|
    %s%s\
    """
        .formatted(
            conclusion,
            has(ANONYMOUS) ? " (anonymous at the end)" : "",
            text,
            hasEstimate() && sustained > 0 ? estimate(sustained) : "");
  }

  private String estimate(int sustained) {
    double nodes = Math.floor(sustained * THREAD_LIMIT / median(sustained, BUSIEST) / 1e3) * 1e3;
    return """
    | %s | %s | – | %s | – | – | – | **Estimate** |

    The estimate is untested. It scales the load of %s nodes until the busiest thread uses half
    a core, and assumes one sufficiently large machine per member.
    """
        .formatted(
            number(nodes),
            number(nodes * OBJECTS_PER_NODE),
            number(THREAD_LIMIT),
            number(sustained));
  }

  private String row(int nodes, String basis) {
    return ResultsMarkdown.row(
        number(nodes),
        number(nodes * OBJECTS_PER_NODE),
        number(median(nodes, CORES)),
        number(median(nodes, BUSIEST)),
        number(median(nodes, "peak memory of a member, MiB"))
            + (has(ANONYMOUS) ? " (" + number(median(nodes, ANONYMOUS)) + ")" : ""),
        number(median(nodes, "disk space of a member, MiB")),
        number(median(nodes, "p99, ms")),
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
