package dev.keelson.benchextra.results;

import dev.keelson.bench.report.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One round of one step on one store: a line of the raw data.
 *
 * @param command that measures the same alone, with the sizes
 * @param otherLoad the share of the machine's CPU time that other processes used, 0 to 1
 * @param failure why the figures are missing or incomplete; empty if the run succeeded
 */
record Run(
    Step step,
    int round,
    String store,
    String command,
    Origin origin,
    String startedAt,
    long seconds,
    double otherLoad,
    String failure,
    Found found) {

  /**
   * What was measured, and where.
   *
   * @param etcd its version
   * @param build the version lines of the Keelson programs, by store
   */
  record Origin(String commit, String etcd, Map<String, String> build, String machine) {}

  /** Figures by their titles, which end in their units, and warnings about them. */
  record Found(Map<String, List<Double>> figures, List<String> notes) {
    Found() {
      this(new LinkedHashMap<>(), new ArrayList<>());
    }

    void add(String title, double value) {
      if (Double.isFinite(value)) {
        figures
            .computeIfAbsent(title, _ -> new ArrayList<>())
            .add(Math.round(value * 1_000) / 1_000.0);
      }
    }
  }

  boolean succeeded() {
    return failure.isEmpty();
  }

  /** Whether Keelson lost a write or needed an operator, even if the run is incomplete. */
  boolean isUnsafe() {
    return step.isOracle()
        && !store.equals(Subjects.ETCD)
        && (value(Oracles.LOST_WRITES) > 0 || value(Oracles.OPERATOR) > 0);
  }

  /** The median of the figure whose title ends in this way; not a number if there is none. */
  double value(String titleEnd) {
    return Spread.of(
            found.figures.entrySet().stream()
                .filter(figure -> figure.getKey().endsWith(titleEnd))
                .flatMap(figure -> figure.getValue().stream())
                .mapToDouble(Double::doubleValue))
        .median();
  }

  boolean is(Step otherStep, int otherRound, String otherStore) {
    return step == otherStep && round == otherRound && store.equals(otherStore);
  }
}
