package dev.keelson.benchextra.results;

import dev.keelson.bench.suite.Store;
import java.nio.file.Path;
import java.util.Map;

/** Runs without a measurement. */
final class Runs {
  static final Path ROOT = Path.of(System.getProperty("keelson.root", "."));
  static final Run.Origin ORIGIN = origin("0123456789ab", "3.7.5");

  private Runs() {}

  static Run.Origin origin(String commit, String etcd) {
    return new Run.Origin(
        commit, etcd, Map.of(Store.KEELSON, "keelson 0.1.0"), "2 cores", "./dev results");
  }

  static Run of(Step step, int round, String store, String title, double value) {
    var found = new Run.Found();
    found.add(title, value);
    return of(step, round, store, found, 0, "");
  }

  static Run of(
      Step step, int round, String store, Run.Found found, double otherLoad, String failure) {
    return new Run(
        step, round, store, "bench", ORIGIN, "2026-01-02T03:04:05Z", 10, otherLoad, failure, found);
  }
}
