package dev.keelson.bench.suite;

import dev.keelson.bench.report.Course;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Results without a measurement. */
final class Results {
  private Results() {}

  static Measurement measurement(double opsPerSecond, double cpuMicros) {
    var second = new Course.Second((long) opsPerSecond, 1_000, 3_000, 96);
    var latencies = Course.SHARES.stream().map(share -> 1_000 / (1 - share)).toList();
    var course = new Course(List.of(second, second), 12_000, latencies);
    return new Measurement(
        opsPerSecond,
        1_000,
        3_000,
        4_000,
        cpuMicros,
        96,
        0.02,
        0,
        Instant.EPOCH,
        course,
        "{\"ops\":1}");
  }

  /** Three rounds of puts: on etcd 8,000, on Keelson 20,000, and an outlier on each. */
  static Result ofPuts() {
    var trials = new ArrayList<Result.Trial>();
    double[][] rounds = {{8_000, 20_000}, {100, 20_000}, {9_000, 90_000}};
    for (int i = 0; i < rounds.length; i++) {
      trials.add(new Result.Trial(Load.PUT, "etcd", i + 1, 100, measurement(rounds[i][0], 200)));
      trials.add(
          new Result.Trial(Load.PUT, Store.KEELSON, i + 1, 100, measurement(rounds[i][1], 50)));
    }
    var stores =
        List.of(
            new Result.Tested(Store.peer("etcd --name '<b>'"), "etcd Version: 3.7.4"),
            new Result.Tested(new Store(Store.KEELSON, "keelson server"), "keelson 0.1.0"));
    return new Result(
        new Setting(Instant.EPOCH, "keelson bench suite --peer etcd", "2 cores", List.of()),
        new Plan(List.of(Load.PUT), 2, 3, 2),
        stores,
        trials,
        List.of(
            new Result.Sample(Reading.START, "etcd", 700),
            new Result.Sample(Reading.START, Store.KEELSON, 900)),
        List.of());
  }
}
