package dev.keelson.benchextra.results;

import static dev.keelson.benchextra.results.Figures.number;
import static dev.keelson.benchextra.results.Figures.whole;
import static dev.keelson.benchextra.results.Subjects.ETCD;

import dev.keelson.bench.suite.Store;
import dev.keelson.benchextra.results.Figures.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Conclusions. They quote figures and claim nothing else, so that no data can contradict them. Each
 * is empty if its figures were not measured.
 */
record Sentences(Figures figures) {
  String peak() {
    var rows =
        figures.rows(Step.PEAK, "ops/s").stream().filter(row -> !row.builds().isEmpty()).toList();
    if (rows.isEmpty()) {
      return "";
    }
    return "At full load, Keelson's throughput in %d loads was %s.\n"
        .formatted(
            rows.size(),
            eachBuild(
                rows.getFirst(),
                store -> {
                  var ratios =
                      rows.stream().mapToDouble(row -> row.ratio(store, ETCD)).summaryStatistics();
                  return number(ratios.getMin())
                      + " to "
                      + number(ratios.getMax())
                      + " times etcd's";
                }));
  }

  String lightCpu() {
    return quote(
        Step.LIGHT,
        "per transaction",
        "At 200 transactions per second, a transaction cost %s.",
        "µs of CPU time");
  }

  String lightLatency() {
    return quote(Step.LIGHT, "p99 in the next", "The p99 latency of that load was %s.", "ms");
  }

  String firstSeconds() {
    return quote(
        Step.LIGHT,
        "p99 in the first",
        "In the first 10 s of a light load, the p99 latency was %s.",
        "ms");
  }

  String memory() {
    return quote(Step.LIGHT, "resident memory", "An idle member used %s.", "MiB");
  }

  String crash() {
    return quote(Step.CRASHES, "kill -9", "After a leader crash, writes resumed in %s.", "ms");
  }

  String pause() {
    return quote(
        Step.CONTROL_PLANE,
        "leader is paused",
        "A paused leader stopped an API server's writes for %s.",
        "ms");
  }

  String command() {
    return quote(Step.LIGHT, "get command", "A `get` command took %s.", "ms");
  }

  String flood() {
    return quote(
        Step.FLOODS,
        "txn p99 with large ranges,",
        "During a flood of large ranges, a light client's p99 latency was %s.",
        "ms");
  }

  String controlPlane() {
    return quote(
        Step.CONTROL_PLANE,
        "CPU time",
        "While a control plane deployed its pods, the store used %s.",
        "s of CPU time");
  }

  /** Such as "5 ms on the JVM and 3 ms in the native build (etcd: 4 ms)". */
  private String quote(Step step, String pattern, String sentence, String unit) {
    String brief = unit.split(" ", 2)[0];
    return figures.rows(step, pattern).stream()
        .filter(row -> !row.builds().isEmpty())
        .findFirst()
        .map(
            row ->
                eachBuild(
                        row,
                        store ->
                            number(row.median(store))
                                + " "
                                + (store.equals(row.builds().getFirst()) ? unit : brief))
                    + " (etcd: %s %s)".formatted(number(row.median(ETCD)), brief))
        .map(text -> sentence.replace("%s", text) + "\n")
        .orElse("");
  }

  private static String eachBuild(Row row, Function<String, String> figure) {
    return row.builds().stream()
        .map(store -> figure.apply(store) + where(store))
        .collect(Collectors.joining(" and "));
  }

  private static String where(String store) {
    return store.equals(Store.NATIVE) ? " in the native build" : " on the JVM";
  }

  String client() {
    var rows =
        figures.rows(Step.CLIENT, ResultsMarkdown.CLIENT_SCORES).stream()
            .map(row -> row.handicap(Measuring.CLIENT, Measuring.JETCD))
            .filter(Double::isFinite)
            .toList();
    return rows.isEmpty()
        ? ""
        : ("Keelson's client was over 10%% faster than jetcd in %d of %d benchmarks,"
                + " and over 10%% slower in %d.\n")
            .formatted(
                rows.stream().filter(handicap -> handicap < 1 / Figures.MARGIN).count(),
                rows.size(),
                rows.stream().filter(handicap -> handicap > Figures.MARGIN).count());
  }

  String faults() {
    var parts = new ArrayList<String>();
    double seeds = figures.sum(Step.SIMULATOR, FaultTests.SEEDS);
    long minutes = figures.of(Step.CHAOS).stream().mapToLong(Run::seconds).sum() / 60;
    if (seeds > 0) {
      parts.add(whole(seeds) + " simulator seeds");
    }
    if (!figures.of(Step.CHAOS).isEmpty()) {
      parts.add(
          "%d minutes of chaos tests with %s scheduled minutes of faults"
              .formatted(minutes, whole(figures.sum(Step.CHAOS, FaultTests.MINUTES))));
    }
    if (parts.isEmpty()) {
      return "No fault tests were recorded for this commit.\n";
    }
    double violations =
        figures.sum(Step.SIMULATOR, FaultTests.FAILED)
            + figures.sum(Step.CHAOS, FaultTests.VERDICT + "VIOLATED");
    double open =
        figures.sum(Step.CHAOS, FaultTests.VERDICT + "INVALID")
            + (double)
                figures.runs().stream()
                    .filter(run -> run.step().stores == Step.Stores.NONE && !run.succeeded())
                    .count();
    int fixed = figures.of(Step.RETEST).size();
    return "In %s, %s%s%s.\n"
        .formatted(
            String.join(" and ", parts),
            violations > 0
                ? "**" + runs(violations) + " violated a rule**"
                : "no violation was found",
            fixed > 0 ? " (%s passed after a fix)".formatted(runs(fixed)) : "",
            open > 0 ? ", and " + runs(open) + " ended without a verdict" : "");
  }

  private static String runs(double count) {
    return count == 1 ? "one run" : whole(count) + " runs";
  }

  /** For each build, the number of these figures in which etcd is better, and the clearest one. */
  String losses(List<Row> rows) {
    var text = new StringBuilder();
    for (String store : List.of(Store.KEELSON, Store.NATIVE)) {
      var compared = rows.stream().filter(row -> row.builds().contains(store)).toList();
      var lost = compared.stream().filter(row -> row.etcdBeats(store)).toList();
      if (!compared.isEmpty()) {
        text.append(
            String.format(
                Locale.ROOT,
                "etcd was more than 10%% better than %s in %d of %d figures",
                store.equals(Store.NATIVE) ? "the native build" : "Keelson on the JVM",
                lost.size(),
                compared.size()));
        lost.stream()
            .max(Comparator.comparingDouble(row -> row.handicap(store, ETCD)))
            .ifPresent(
                row ->
                    text.append(
                        ", most clearly in \"%s\" (%s compared with %s)"
                            .formatted(
                                row.title(), number(row.median(ETCD)), number(row.median(store)))));
        text.append(".\n");
      }
    }
    return text.toString();
  }
}
