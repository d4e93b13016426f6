package dev.keelson.benchextra.results;

import dev.keelson.bench.report.Spread;
import dev.keelson.bench.suite.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The figures of all recorded runs. */
record Figures(List<Run> runs) {
  /** A store counts as better only if the other one's figure is worse by this factor. */
  static final double MARGIN = 1.1;

  /** The columns of the page, in their order. The first one of a table is its baseline. */
  private static final List<String> STORES =
      List.of(Subjects.ETCD, Store.KEELSON, Store.NATIVE, Measuring.JETCD, Measuring.CLIENT);

  /** One figure of a step, for all stores. */
  record Row(Figures figures, Step step, String title) {
    Spread spread(String store) {
      return Spread.of(figures.values(step, store, title));
    }

    /** Not a number if the store has no such figure. */
    double median(String store) {
      return spread(store).median();
    }

    double ratio(String store, String baseline) {
      return median(store) / median(baseline);
    }

    boolean isRate() {
      return title.endsWith("ops/s");
    }

    /** Above 1 where the store is worse than the baseline. */
    double handicap(String store, String baseline) {
      return isRate() ? ratio(baseline, store) : ratio(store, baseline);
    }

    boolean etcdBeats(String store) {
      return handicap(store, Subjects.ETCD) > MARGIN;
    }

    /** The builds of Keelson that have this figure, if etcd has it, too. */
    List<String> builds() {
      return Stream.of(Store.KEELSON, Store.NATIVE)
          .filter(store -> !Double.isNaN(median(store) + median(Subjects.ETCD)))
          .toList();
    }
  }

  /** The runs of a step that succeeded. */
  List<Run> of(Step step) {
    return runs.stream().filter(run -> run.step() == step && run.succeeded()).toList();
  }

  /** Without retests, which run on later commits. */
  List<Run.Origin> origins() {
    return runs.stream()
        .filter(run -> run.succeeded() && run.step() != Step.RETEST)
        .map(Run::origin)
        .distinct()
        .toList();
  }

  /** The number of failed seeds that have not passed a retest. */
  double unfixedSeeds() {
    return sum(Step.SIMULATOR, FaultTests.FAILED) - (double) of(Step.RETEST).size();
  }

  List<String> stores(Step step) {
    return STORES.stream()
        .filter(store -> of(step).stream().anyMatch(run -> run.store().equals(store)))
        .toList();
  }

  /** The figures in whose titles this regular expression is found. */
  List<Row> rows(Step step, String pattern) {
    return of(step).stream()
        .flatMap(run -> run.found().figures().keySet().stream())
        .filter(title -> title.matches(".*(?:" + pattern + ").*"))
        .distinct()
        .map(title -> new Row(this, step, title))
        .toList();
  }

  private DoubleStream values(Step step, String store, String title) {
    return of(step).stream()
        .filter(run -> run.store().equals(store))
        .flatMap(run -> run.values(title).stream())
        .mapToDouble(Double::doubleValue);
  }

  /** The sum for Keelson on the JVM of the figures whose whole titles match. */
  double sum(Step step, String pattern) {
    return sum(step, Store.KEELSON, pattern);
  }

  double sum(Step step, String store, String pattern) {
    return rows(step, "^" + pattern + "$").stream()
        .flatMapToDouble(row -> values(step, store, row.title))
        .sum();
  }

  /** Failed runs and violations, each in a sentence. */
  List<String> problems() {
    var all = new ArrayList<String>();
    for (var run : runs) {
      if (!run.succeeded()) {
        all.add(
            "Round %d of %s failed on %s: %s"
                .formatted(run.round(), run.step().title, run.store(), run.failure()));
      }
    }
    if (unfixedSeeds() > 0) {
      all.add("A seed of the simulator failed.");
    }
    if (sum(Step.CHAOS, FaultTests.VERDICT + "VIOLATED") > 0) {
      all.add("A chaos test found a violation.");
    }
    return all;
  }

  /** The name of a store on the page. */
  static String name(String store) {
    return store.equals(Store.KEELSON) ? "Keelson JVM" : store;
  }

  static String number(double value) {
    if (!Double.isFinite(value)) {
      return "–";
    }
    return Math.abs(value) < 99.95 ? String.format(Locale.ROOT, "%.1f", value) : whole(value);
  }

  static String whole(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  static String factor(double ratio) {
    return ratio < 9.995 ? String.format(Locale.ROOT, "%.2f", ratio) : number(ratio);
  }
}
