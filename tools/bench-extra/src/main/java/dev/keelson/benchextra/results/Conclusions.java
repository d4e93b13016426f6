package dev.keelson.benchextra.results;

import static dev.keelson.bench.suite.Store.KEELSON;
import static dev.keelson.bench.suite.Store.NATIVE;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The sentences that state what the figures show. */
record Conclusions(Figures figures, List<Loss> losses) {
  /** Five sentences, of which those without figures are omitted. */
  String summary() {
    String writes =
        figures.has(Metric.STEADY_CPU)
            ? compare(
                "In the steady state, native Keelson needs %s ms of CPU time per write (etcd: %s),"
                    + " with a p99 latency of %s ms (etcd: %s).",
                Metric.STEADY_CPU, Metric.STEADY_P99)
            : compare(
                "At full load, native Keelson needs %s ms of CPU time per update of 10 KiB"
                    + " (etcd: %s).",
                Metric.UPDATE);
    var always = lossNames(NATIVE);
    var onJvm = lossNames(KEELSON).stream().filter(name -> !always.contains(name)).toList();
    return writes
        + compare(
            "With small values, it serves %s puts (etcd: %s) and %s gets (etcd: %s) per second.",
            Metric.PUTS, Metric.GETS)
        + compare(
            "Failover after a leader crash takes %s ms (etcd: %s), and the p99 latency with a slow"
                + " follower disk is %s ms (etcd: %s).",
            Metric.CRASH, Metric.SLOW_FOLLOWER)
        + (always.isEmpty()
            ? "etcd beats native Keelson in no figure.\n"
            : "[etcd is better](#where-etcd-is-better) in " + list(always) + ".\n")
        + (onJvm.isEmpty()
            ? "The JVM build has no further losses.\n"
            : "Against the JVM build, etcd also wins in " + list(onJvm) + ".\n");
  }

  private String compare(String sentence, Metric... metrics) {
    if (!Stream.of(metrics).allMatch(figures::has)) {
      return "";
    }
    var medians =
        Stream.of(metrics)
            .flatMap(
                one -> Stream.of(NATIVE, Subjects.ETCD).map(store -> figures.median(one, store)));
    return sentence.formatted(medians.map(Figures::number).toArray()) + "\n";
  }

  /** A loss without a known cause is named by its label. */
  private List<String> lossNames(String store) {
    return Stream.of(Metric.values())
        .filter(metric -> figures.has(metric) && figures.etcdBeats(metric, store))
        .map(
            metric ->
                losses.stream()
                    .filter(loss -> loss.metrics().contains(metric))
                    .map(loss -> uncapitalized(loss.name()))
                    .findFirst()
                    .orElse('"' + metric.label + '"'))
        .distinct()
        .toList();
  }

  /** The wins of the native build, and then its losses, with a sentence for each quality. */
  String section(List<Metric> metrics) {
    var wins = clauses(metrics, one -> figures.beatsEtcd(one, NATIVE), quality -> quality.win);
    var defeats = clauses(metrics, one -> figures.etcdBeats(one, NATIVE), quality -> quality.loss);
    if (wins.isEmpty() && defeats.isEmpty()) {
      return "Native Keelson is within 10% of etcd.\n";
    }
    return Stream.of(wins, defeats)
        .filter(clauses -> !clauses.isEmpty())
        .map(clauses -> String.join(". It ", clauses))
        .collect(joining(".\nHowever, it ", "Native Keelson ", ".\n"));
  }

  private static List<String> clauses(
      List<Metric> metrics, Predicate<Metric> selected, Function<Quality, String> phrase) {
    var clauses = new ArrayList<String>();
    metrics.stream()
        .filter(selected)
        .collect(groupingBy(one -> one.quality, TreeMap::new, mapping(one -> one.topic, toList())))
        .forEach((quality, topics) -> clauses.add(phrase.apply(quality) + " " + list(topics)));
    return clauses;
  }

  String damage() {
    return "Native Keelson needed an operator in %s of %s cases, and etcd in %s.\n"
        .formatted(
            figures.total(Step.DAMAGE, NATIVE, Oracles.OPERATOR),
            figures.total(Step.DAMAGE, NATIVE, Oracles.CASES),
            figures.total(Step.DAMAGE, Subjects.ETCD, Oracles.OPERATOR));
  }

  static String uncapitalized(String text) {
    return Character.toLowerCase(text.charAt(0)) + text.substring(1);
  }

  private static String list(List<String> items) {
    String others = String.join(", ", items.subList(0, items.size() - 1));
    return others.isEmpty() ? items.getLast() : others + " and " + items.getLast();
  }
}
