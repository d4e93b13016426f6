package dev.keelson.benchextra.results;

import static dev.keelson.bench.suite.Store.KEELSON;
import static dev.keelson.bench.suite.Store.NATIVE;
import static dev.keelson.benchextra.results.Subjects.ETCD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsMarkdownTest {
  private final List<Run> runs = new ArrayList<>();
  private final Path out;

  ResultsMarkdownTest(@TempDir Path out) {
    this.out = out;
  }

  private String page() throws IOException {
    return Files.readString(new Pages(Runs.ROOT, out).write(new Figures(runs)));
  }

  private void add(Metric metric, String store, double... rounds) {
    for (int i = 0; i < rounds.length; i++) {
      runs.add(Runs.of(metric.step, i + 1, store, metric.title, rounds[i]));
    }
  }

  private void compare(Metric metric, double etcd, double nativeBuild, double jvm) {
    add(metric, ETCD, etcd, etcd, etcd);
    add(metric, NATIVE, nativeBuild, nativeBuild, nativeBuild);
    add(metric, KEELSON, jvm, jvm, jvm);
  }

  private void addCapacity(String nodes, double cores, double p99, int failed) {
    var found = new Run.Found();
    String prefix = "with " + nodes + " nodes: ";
    found.add(prefix + "failed, calls", failed);
    found.add(prefix + "p99, ms", p99);
    found.add(prefix + "CPU of a member, cores", cores);
    found.add(prefix + "CPU of the busiest thread, cores", cores / 5);
    found.add(prefix + "peak memory of a member, MiB", 400);
    found.add(prefix + "peak memory of a member, anonymous MiB", 200);
    found.add(prefix + "disk space of a member, MiB", 300);
    for (int round = 1; round <= 3; round++) {
      runs.add(Runs.of(Step.CAPACITY, round, NATIVE, found, 0, ""));
    }
  }

  private void addDamage(String store, int... lostWrites) {
    for (int i = 0; i < lostWrites.length; i++) {
      runs.add(Runs.of(Step.DAMAGE, i + 1, store, Oracles.CASES, 12));
      runs.getLast().found().add(Oracles.LOST_WRITES, lostWrites[i]);
    }
  }

  @Test
  void lostWriteInOneRoundIsShown() throws IOException {
    compare(Metric.CRASH, 3, 2, 1);
    addDamage(ETCD, 0, 0, 2);
    assertThat(page()).contains("## Damage test\n\nNot yet measured").doesNotContain("Warning");

    addDamage(NATIVE, 0, 1, 0);

    assertThat(page())
        .contains("| Cases in all rounds | 36 | 36 |", "write | 2 | 1 |")
        .contains("**Warning:** Keelson lost writes or needed an operator in `damage`.");
    assertThat(new Figures(runs).problems())
        .containsExactly("Keelson lost writes or needed an operator in round 2 of damage");
  }

  @Test
  void barsAreScaledToTheLargestFigureAndMarked() {
    compare(Metric.PUTS, 100, 200, 50);

    assertThat(new Charts(new Figures(runs)).headlines())
        .containsSubsequence("width=\"105\"", ">100<", "width=\"210\"", ">✓ 200<")
        .containsSubsequence("width=\"53\"", ">✗ 50.0<")
        .doesNotContain("Steady state", "NaN");
  }

  @Test
  void summaryHasFiveSentencesAndNamesTheLosses() {
    List.of(Metric.UPDATE, Metric.STEADY_P99, Metric.CRASH, Metric.SLOW_FOLLOWER)
        .forEach(metric -> compare(metric, 4, 2, 3));
    compare(Metric.PUTS, 100, 200, 50);
    compare(Metric.GETS, 100, 200, 200);
    compare(Metric.IDLE_MEMORY, 100, 300, 500);
    var losses = List.of(new Loss("Idle memory", List.of(Metric.IDLE_MEMORY), "", ""));
    var conclusions = new Conclusions(new Figures(runs), losses);
    assertThat(conclusions.summary()).hasLineCount(5).startsWith("At full load");

    compare(Metric.STEADY_CPU, 500, 250, 400);

    assertThat(conclusions.summary())
        .hasLineCount(5)
        .startsWith("In the steady state, native Keelson needs 0.25 ms of CPU time per write")
        .contains("(etcd: 0.50)", ") in idle memory.\n", "also wins in \"Puts/s\".");
  }

  @Test
  void sectionStatesItsWinsAndLossesInWords() throws IOException {
    compare(Metric.CRASH, 100, 105, 300);
    compare(Metric.RESTART, 4, 2, 2);
    compare(Metric.SAVE, 4, 4, 4);
    compare(Metric.RESTORE, 4, 2, 2);
    compare(Metric.STEADY_MEMORY, 400, 200, 200);
    compare(Metric.STEADY_ANON, 100, 150, 150);

    assertThat(page())
        .contains("## Failover\n\nNative Keelson is within 10% of etcd.")
        .contains(
            """
            Native Keelson is faster at restarts and restores. It uses less resident memory.
            However, it uses more anonymous memory.
            """)
        .contains("| Resident memory, MiB | 400 (400–400) | **✓ 200** (200–200) |")
        .contains("| Anonymous memory, MiB | 100 (100–100) | ✗ 150 (150–150) |");
  }

  @Test
  void committedPageAndReadmeAreGeneratedFromTheCommittedRuns() throws IOException {
    runs.addAll(new RawData(Runs.ROOT.resolve("docs/results/runs.jsonl")).runs());

    assertThat(page()).isEqualTo(Files.readString(Runs.ROOT.resolve("docs/results.md")));
    assertThat(out.resolve("README.md")).hasSameTextualContentAs(Runs.ROOT.resolve("README.md"));
    String plot = "docs/results/headlines.svg";
    assertThat(Files.readString(out.resolve(plot)))
        .isEqualTo(Files.readString(Runs.ROOT.resolve(plot)));
  }

  @Test
  void pageWithEveryLossAndWarningHasAtMost2500Words() throws IOException {
    for (var metric : Metric.values()) {
      double worse = metric.higherIsBetter() ? 5 : 20;
      compare(metric, 10, worse, worse);
    }
    List.of("1,000", "5,000", "10,000").forEach(nodes -> addCapacity(nodes, 1, 10, 0));
    Step.DAMAGE.stores().forEach(store -> addDamage(store, 0, 0, 0));
    for (var step : Step.values()) {
      var found = new Run.Found();
      found.notes().add("7 requests failed.");
      runs.add(Runs.of(step, 4, NATIVE, found, 0.3, "no leader"));
    }

    String page = page();

    assertThat(page.strip().split("\\s+", -1).length).isLessThanOrEqualTo(2_500);
    assertThat(page)
        .containsSubsequence(
            "runs failed in `production`", "over 10% of the CPU", "requests failed")
        .containsSubsequence("## Large objects", "## Slow disks", "## Capacity", "## Where etcd")
        .doesNotContain("Not yet measured", "NaN");
    assertThat(page.lines().filter(line -> line.matches("\\|.*✗.*")))
        .hasSize(Metric.values().length);
  }

  @Test
  void figureNeedsThreeSuccessfulRoundsOnEveryStore() throws IOException {
    add(Metric.PUTS, ETCD, 1, 2, 3);
    add(Metric.PUTS, KEELSON, 1, 2, 3);
    add(Metric.PUTS, NATIVE, 1, 2);
    runs.add(Runs.of(Step.PEAK, 3, NATIVE, runs.getLast().found(), 0, "no leader"));
    assertThatIOException().isThrownBy(this::page).withMessageContaining("three rounds");

    compare(Metric.CRASH, 3, 2, 1);

    assertThat(page()).containsPattern("Not yet measured:.* full load;").doesNotContain("Puts/s");
    assertThat(out.resolve("README.md")).content().doesNotContain("puts per second");
  }

  @Test
  void eachRoundCountsOnceHoweverManySamplesItHas() throws IOException {
    add(Metric.CRASH, NATIVE, 100, 100, 100);
    add(Metric.CRASH, KEELSON, 100, 100, 100);
    add(Metric.CRASH, ETCD, 100, 200, 900);
    List.of(800, 700, 600, 500).forEach(ms -> runs.getLast().found().add(Metric.CRASH.title, ms));

    assertThat(page()).contains("| Leader crash, ms | 200 (100–700) |");
  }

  @Test
  void onlyMeasuredLossesAreListed() throws IOException {
    compare(Metric.BULK_LOAD, 10, 5, 11);
    compare(Metric.IDLE_MEMORY, 100, 105, 500);
    compare(Metric.PUTS, 200, 100, 400);
    compare(Metric.DISK_FAILURES, 0, 0, 5);
    compare(Metric.DISK_STREAMS, 0, 0, 0);

    assertThat(page())
        .contains("| 105 (105–105) | ✗ 500 (500–500) |", "| Idle memory | – | 5.0 |")
        .doesNotContain("| Bulk loads |", "| Ended streams |")
        .contains("without a known cause: Puts/s; Disk stalls, failed calls.");
  }

  @Test
  void capacityIsEstimatedFromTheLargestLoadThatWasSustained() throws IOException {
    compare(Metric.CRASH, 3, 2, 1);
    addCapacity("1,000", 0.2, 10, 0);
    addCapacity("5,000", 0.4, 10, 1);
    addCapacity("10,000", 0.5, 3_000, 0);

    assertThat(page())
        .contains(
            "| 10,000 | 70,000 | 0.50 | 0.10 | 400 (200) | 300 | 3,000 | Measured, **overloaded**"
                + " |")
        .contains("| 12,000 | 84,000 | – | 0.50 | – | – | – | **Estimate** |");
  }

  @Test
  void capacityIsNotEstimatedFromASaturatedMachine() throws IOException {
    compare(Metric.CRASH, 3, 2, 1);
    addCapacity("1,000", 0.2, 10, 0);
    addCapacity("5,000", 0.5, 20, 0);
    addCapacity("10,000", 0.51, 100, 0);

    assertThat(page())
        .contains("| 100 | Measured, CPU saturated |", "scales the load of 5,000 nodes");
  }
}
