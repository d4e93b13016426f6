package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class ResultTest {
  private final Result result = Results.ofPuts();

  @Test
  void medianIgnoresWhatIsNoNumber() {
    assertThat(Result.median(DoubleStream.of(3, Double.NaN, 1, 2))).isEqualTo(2);
    assertThat(Result.median(DoubleStream.of(4, 1, 2, 3))).isEqualTo(2.5);
    assertThat(Result.median(DoubleStream.empty())).isNaN();
  }

  @Test
  void ratiosAreThoseOfTheMedians() {
    assertThat(result.median(Load.PUT, "etcd", Figure.OPS)).isEqualTo(8_000);
    assertThat(result.median(Load.PUT, Store.KEELSON, Figure.OPS)).isEqualTo(20_000);
    var pair = result.pairs().getFirst();
    assertThat(result.ratio(Load.PUT, Figure.OPS, pair)).isEqualTo(2.5);
    assertThat(result.ratio(Load.PUT, Figure.CPU, pair)).isEqualTo(0.25);
    assertThat(result.ratio(Load.GET, Figure.OPS, pair)).isNaN();
    assertThat(result.median(Load.PUT, "etcd", Figure.LOOPS)).isEqualTo(2);
  }

  @Test
  void terminalHasTheStoresOfALoadBelowEachOther() {
    assertThat(ResultText.terminal(result))
        .containsPattern("puts +etcd +8,000 +1.00 +3.00 +200.0 +96\n")
        .containsPattern("\n +Keelson +20,000 +1.00 +3.00 +50.0 +96\n")
        .containsPattern("\n +ratio +2.50 +1.00 +1.00 +0.25 +1.00\n")
        .contains("first read, ms: 700 / 900\n")
        .doesNotContain("leader", "quiet", "Fewer");
  }

  @Test
  void nativeProgramIsComparedWithBothOtherStores() {
    var stores = new ArrayList<>(result.stores());
    stores.add(1, new Result.Tested(Store.nativeKeelson(Path.of("/n/keelson")), "0.1.0"));
    var trials = new ArrayList<>(result.trials());
    trials.add(new Result.Trial(Load.PUT, Store.NATIVE, 1, 100, Results.measurement(16_000, 60)));
    var samples = new ArrayList<>(result.samples());
    samples.add(new Result.Sample(Reading.START, Store.NATIVE, 63));
    var three = new Result(result.setting(), result.plan(), stores, trials, samples, List.of());

    assertThat(ResultText.terminal(three))
        .containsPattern("JVM/etcd +2.50 .*\n +native/etcd +2.00 .*\n +native/JVM +0.80 ")
        .contains("700 / 63 / 900\n  JVM/etcd 1.29  native/etcd 0.09  native/JVM 0.07\n");
    assertThat(ResultMarkdown.of(ResultJson.of(three)))
        .contains("is better\n\n| Measurement | etcd | Keelson |\n");
  }

  @Test
  void markdownHasAColumnForEachStoreWithItsRange() {
    assertThat(ResultMarkdown.of(ResultJson.of(result)))
        .containsSubsequence("## Summary", "## Setup", "## Throughput and latency", "## Resources")
        .contains("Figures compared: 3. Keelson is more than 10% better in 1, and etcd in 1.")
        .contains("largest lead: puts, ops/s (20,000 compared with 8,000)")
        .contains("| puts | 8,000 (100–9,000) | 20,000 (20,000–90,000) | 3.0 | 3.0 |\n")
        .doesNotContain("## Failover", "## Kubernetes")
        .endsWith(
            """
            ## Where etcd is better

            | Measurement | etcd | Keelson |
            |---|---|---|
            | start of three members to the first read, ms | 700 | 900 |
            """);
  }

  @Test
  void markdownRendersTheJsonOfEarlierReleases() {
    String json =
        """
        {"startedAt":"now","command":"c","machine":"a|b","rounds":1,"warnings":["x\\n# <y>"],
         "stores":[{"name":"Keelson","version":"1"}],
         "loads":[{"load":"put","title":"puts","Keelson":{"opsPerSecond":5,"p99Millis":null}}],
         "singles":[{"title":"start, ms","Keelson":700}]}
        """;

    assertThat(ResultMarkdown.of(json))
        .contains("| puts | 5.0 | – |", "| start, ms | 700 |", "a\\|b", "x # \\<y>")
        .doesNotContain("## Summary", "better");
  }

  @Test
  void killsHaveAMedianAndATail() {
    var kills =
        IntStream.rangeClosed(1, 200)
            .mapToObj(millis -> new Result.Sample(Reading.FAILOVER, Store.KEELSON, 2.0 * millis))
            .toList();
    var killed =
        new Result(result.setting(), result.plan(), result.stores(), List.of(), kills, List.of());

    assertThat(ResultMarkdown.of(ResultJson.of(killed)))
        .endsWith(
            "write, ms | – | 201 (2.0–400) |\n| failover time, p99 of 200 kills, ms | – | 396 |\n");
    assertThat(ResultJson.of(killed)).contains("\"title\":\"the same, p99 of 200 kills, ms\"");
  }

  @Test
  void whatMakesFiguresDoubtfulIsSaid() {
    var plan = new Plan(List.of(Load.PUT), 2, 1, 2);
    var doubtful =
        new Result(
            new Setting(result.setting().startedAt(), "", "", List.of("It was in memory.")),
            plan,
            result.stores(),
            result.trials(),
            result.samples(),
            List.of("etcd, gets: nothing was answered"));

    assertThat(doubtful.warnings())
        .containsExactly(
            "Fewer than three rounds: treat this run as a smoke test, not as a measurement.",
            "It was in memory.",
            "etcd, gets: nothing was answered");
  }

  @Test
  void jsonHasMediansAndEveryRun() {
    Map<String, Object> json = new Yaml().load(ResultJson.of(result));

    assertThat(json).containsEntry("rounds", 3).containsEntry("loopMicros", 100.0);
    assertThat(String.valueOf(json.get("loads")))
        .contains("load=put", "etcd={opsPerSecond=8000.0", "Keelson={opsPerSecond=20000.0");
    assertThat((List<?>) json.get("runs")).hasSize(6);
  }

  @Test
  void pageLoadsNothingAndEscapesWhatTheUserTyped() {
    String page = ResultPage.of(result);

    assertThat(page)
        .startsWith("<!doctype html>")
        .contains("<h1>Keelson compared with etcd</h1>", "etcd --name '&lt;b&gt;'", "2.50")
        .contains("Memory of three members", "puts: over time", "puts: by percentile")
        .doesNotContain("<b>'", "http", "src=", "@import", "url(", "NaN", "Infinity");
  }

  @Test
  void pageOfKeelsonAloneHasNoRatio() {
    var alone =
        new Result(
            result.setting(),
            new Plan(List.of(Load.PUT), 1, 3, 2),
            List.of(result.stores().getLast()),
            result.trials(),
            result.samples(),
            List.of());

    assertThat(ResultPage.of(alone)).contains("<h1>Keelson</h1>").doesNotContain(">ratio<");
    assertThat(ResultText.terminal(alone))
        .containsPattern("puts +Keelson +20,000 +1.00 +3.00 +50.0 +0.500 +96\n")
        .contains("a reference loop, which takes 100 µs\n")
        .doesNotContain("ratio", "etcd");
  }
}
