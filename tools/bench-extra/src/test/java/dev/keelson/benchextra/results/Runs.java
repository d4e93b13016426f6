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
    String build = "keelson 0.2.0, commit " + commit + " of 2026-01-02T03:04:05Z, java 25";
    String compiler = ", native program built by GraalVM 25, assembled from its Maven artifacts";
    String machine = "2 cores of Intel(R) Xeon(R) Processor @ 2.60GHz, 24 GiB, Linux 7.3.0, ext4";
    return new Run.Origin(
        commit, etcd, Map.of(Store.KEELSON, build, Store.NATIVE, build + compiler), machine);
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
