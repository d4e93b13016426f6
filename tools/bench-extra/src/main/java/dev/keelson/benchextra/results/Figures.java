package dev.keelson.benchextra.results;

import dev.keelson.bench.report.Spread;
import dev.keelson.bench.suite.Store;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The figures of all recorded runs. A figure exists only if enough rounds have measured it. */
record Figures(List<Run> runs) {
  static final int MIN_ROUNDS = 3;

  /** A store counts as better only if the other one's figure is worse by this factor. */
  static final double MARGIN = 1.1;

  /** deploy/release.sh rejects a page with this text. */
  static final String UNSAFE = "Keelson lost writes or needed an operator";

  /** The columns of the page, in their order. */
  static final List<String> STORES = List.of(Subjects.ETCD, Store.NATIVE, Store.KEELSON);

  /** The runs of a step that succeeded. */
  List<Run> of(Step step) {
    return runs.stream().filter(run -> run.step() == step && run.succeeded()).toList();
  }

  List<Run> of(Step step, String store) {
    return of(step).stream().filter(run -> run.store().equals(store)).toList();
  }

  List<Run.Origin> origins() {
    return runs.stream().filter(Run::succeeded).map(Run::origin).distinct().toList();
  }

  /** Each round counts once, however many samples it has. Not numbers with too few rounds. */
  Spread spread(Step step, String store, String title) {
    double divisor = title.endsWith("µs") ? 1e3 : 1; // The page shows milliseconds.
    double[] rounds =
        of(step, store).stream()
            .mapToDouble(run -> run.value(title) / divisor)
            .filter(Double::isFinite)
            .toArray();
    return Spread.of(rounds.length < MIN_ROUNDS ? DoubleStream.empty() : DoubleStream.of(rounds));
  }

  double median(Metric metric, String store) {
    return spread(metric.step, store, metric.title).median();
  }

  /** Whether every store of its step has the figure. */
  boolean has(Metric metric) {
    return has(metric.step, metric.title);
  }

  boolean has(Step step, String title) {
    return step.stores().stream()
        .allMatch(store -> Double.isFinite(spread(step, store, title).median()));
  }

  /** The sum of all rounds and unsafe attempts, for events that a median would hide. */
  long total(Step step, String store, String title) {
    return runs.stream()
        .filter(run -> run.step() == step && run.store().equals(store))
        .filter(run -> run.succeeded() || run.isUnsafe())
        .mapToLong(run -> Math.round(run.value(title)))
        .sum();
  }

  /** Above 1 where the store is worse than etcd. */
  double handicap(Metric metric, String store) {
    double own = median(metric, store);
    double etcd = median(metric, Subjects.ETCD);
    double ratio = own == 0 && etcd == 0 ? 1 : own / etcd;
    return metric.higherIsBetter() ? 1 / ratio : ratio;
  }

  boolean etcdBeats(Metric metric, String store) {
    return handicap(metric, store) > MARGIN;
  }

  boolean beatsEtcd(Metric metric, String store) {
    return handicap(metric, store) < 1 / MARGIN;
  }

  /** The median with the mark of a win or a loss. */
  String marked(Metric metric, String store) {
    String median = number(median(metric, store));
    if (etcdBeats(metric, store)) {
      return "✗ " + median;
    }
    return beatsEtcd(metric, store) ? "**✓ " + median + "**" : median;
  }

  boolean isLoss(Metric metric) {
    return has(metric) && STORES.stream().anyMatch(store -> etcdBeats(metric, store));
  }

  static String name(String store) {
    return store.equals(Store.KEELSON) ? "Keelson JVM" : store;
  }

  /** The failed and the unsafe runs, each in a sentence. */
  List<String> problems() {
    var failed =
        runs.stream()
            .filter(run -> !run.succeeded())
            .map(
                run ->
                    "Round %d of %s failed on %s: %s"
                        .formatted(run.round(), run.step(), run.store(), run.failure()));
    var unsafe =
        runs.stream()
            .filter(Run::isUnsafe)
            .map(run -> "%s in round %d of %s".formatted(UNSAFE, run.round(), run.step()));
    return Stream.concat(failed, unsafe).toList();
  }

  static String number(double value) {
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "–" : "∞";
    }
    String format = value == 0 || value >= 99.95 ? "%,.0f" : value >= 1.995 ? "%.1f" : "%.2f";
    return String.format(Locale.ROOT, format, value);
  }
}
