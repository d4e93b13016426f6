package dev.keelson.bench.suite;

import dev.keelson.bench.report.JsonLine;
import dev.keelson.bench.report.Spread;
import java.util.List;
import java.util.function.Consumer;

/** All that was found, for programs: the medians, then each single run. */
final class ResultJson {
  private ResultJson() {}

  static String of(Result result) {
    return JsonLine.object(
            all -> {
              all.field("startedAt", result.setting().startedAt().toString())
                  .field("command", result.setting().command())
                  .field("machine", result.setting().machine())
                  .field("rounds", result.plan().rounds())
                  .field("seconds", result.plan().seconds())
                  .field("loopMicros", ResultText.loop(result).orElse(Double.NaN))
                  .strings("warnings", result.warnings())
                  .objects("stores", result.stores().stream().map(ResultJson::store).toList())
                  .objects("loads", result.rows().stream().map(load -> load(result, load)).toList())
                  .objects(
                      "singles", result.singles().stream().map(one -> single(result, one)).toList())
                  .objects("runs", runs(result));
            })
        + "\n";
  }

  private static String store(Result.Tested store) {
    return JsonLine.object(
        one ->
            one.field("name", store.name())
                .field("command", store.store().command())
                .field("version", store.version()));
  }

  private static String load(Result result, Load load) {
    return JsonLine.object(
        row -> {
          row.field("load", load.label())
              .field("title", load.title())
              .field("arguments", load.arguments())
              .field(
                  "section",
                  (load.isKubernetes() ? Reading.Section.KUBERNETES : Reading.Section.THROUGHPUT)
                      .name());
          for (var store : result.stores()) {
            row.object(store.name(), figures -> figures(figures, result, load, store.name()));
          }
        });
  }

  private static void figures(JsonLine line, Result result, Load load, String store) {
    line.field("opsPerSecond", result.median(load, store, Figure.OPS))
        .field("p50Millis", result.median(load, store, Figure.P50))
        .field("p99Millis", result.median(load, store, Figure.P99))
        .field("p999Millis", result.median(load, store, one -> one.measured().p999Micros() / 1e3))
        .field("cpuMicrosPerOp", result.median(load, store, Figure.CPU))
        .field("loopsPerOp", result.median(load, store, Figure.LOOPS))
        .field("memoryMiB", result.median(load, store, Figure.MEMORY))
        .object("opsPerSecondRange", range(result.spread(load, store, Figure.OPS)))
        .object("p99MillisRange", range(result.spread(load, store, Figure.P99)));
  }

  private static Consumer<JsonLine> range(Spread spread) {
    return line -> line.field("min", spread.min()).field("max", spread.max());
  }

  private static String single(Result result, Result.Single single) {
    return JsonLine.object(
        one -> {
          one.field("title", single.reading().key());
          for (int i = 0; i < result.stores().size(); i++) {
            one.field(result.stores().get(i).name(), single.values().get(i));
          }
          one.field("description", single.title())
              .field("section", single.reading().section().name());
          one.object(
              "ranges",
              ranges -> {
                for (int i = 0; i < result.stores().size(); i++) {
                  ranges.object(result.stores().get(i).name(), range(single.spreads().get(i)));
                }
              });
        });
  }

  private static List<String> runs(Result result) {
    return result.trials().stream()
        .map(
            trial ->
                "\n"
                    + JsonLine.object(
                        one ->
                            one.field("load", trial.load().label())
                                .field("store", trial.store())
                                .field("round", trial.round())
                                .field("loopMicros", trial.loopMicros())
                                .objects("report", List.of(trial.measured().json()))))
        .toList();
  }
}
