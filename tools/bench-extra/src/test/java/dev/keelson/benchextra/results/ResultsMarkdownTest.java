package dev.keelson.benchextra.results;

import static dev.keelson.bench.suite.Store.KEELSON;
import static dev.keelson.bench.suite.Store.NATIVE;
import static dev.keelson.benchextra.results.Subjects.ETCD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.bench.suite.Store;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

class ResultsMarkdownTest {
  private static final String MEMORY = "resident memory of an idle member, MiB";
  private static final Causes CAUSES =
      new Causes(List.of(new Causes.Cause(Pattern.compile("memory"), "jvm", "a heap", "None")));

  private static String page(Run... runs) {
    return new ResultsMarkdown(new Figures(List.of(runs)), CAUSES).text();
  }

  /** Real runs at tiny sizes on a busy machine, and made-up ones of the remaining main steps. */
  private static Figures recorded() throws IOException {
    Path file = Runs.ROOT.resolve("tools/bench-extra/src/test/resources/recorded-runs.jsonl");
    var runs = new ArrayList<>(new RawData(file).runs());
    runs.add(Runs.of(Step.PEAK, 1, ETCD, "puts, ops/s", 1_000));
    runs.add(Runs.of(Step.PEAK, 1, KEELSON, "puts, ops/s", 2_000));
    runs.add(Runs.of(Step.CLIENT, 1, Measuring.JETCD, "a put and its event, µs", 900));
    runs.add(Runs.of(Step.CLIENT, 1, Measuring.CLIENT, "a put and its event, µs", 600));
    runs.add(Runs.of(Step.CHAOS, 1, KEELSON, FaultTests.CHECKED + "events", 7));
    return new Figures(runs);
  }

  @Test
  void recordedRunsFillEverySectionPlotAndTheReadme(@TempDir Path out) throws Exception {
    String page = Files.readString(new Pages(Runs.ROOT, out).write(recorded()));

    assertThat(page)
        .containsSubsequence(
            "## Summary\n\nAt full load",
            "At 200 transactions per second",
            "After a leader crash",
            "minutes of chaos tests",
            "etcd was more than 10% better",
            "(results/timeline.svg)",
            "## Setup",
            "## Throughput and latency",
            "The p99 latency of that load",
            "## Failover",
            "A paused leader",
            "| Slowest put: disk lost, ms |",
            "## Resources\n\nAn idle member",
            "### Commands\n\nA `get` command",
            "## Sharing a store\n\nDuring a flood",
            "## Kubernetes\n\nWhile a control plane",
            "## Java client\n\nKeelson's client",
            "faster than jetcd in 1 of 1 benchmarks",
            "## Fault testing",
            "Counts of the checkers: ",
            "## Where etcd is better")
        .doesNotContain("NaN", "Infinity", "null", "\n\n\n");
    for (String plot : List.of("timeline", "light-load", "full-load", "floods")) {
      String svg = Files.readString(out.resolve("docs/results/" + plot + ".svg"));
      var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
      assertThat(parser.parse(new InputSource(new StringReader(svg))).getDocumentElement())
          .satisfies(root -> assertThat(root.getTextContent()).contains("etcd", "Keelson JVM"));
      assertThat(svg).doesNotContain("NaN", "Infinity");
    }
    String readme = Files.readString(out.resolve("README.md"));
    assertThat(readme).contains("-->\n  At full load", "\n  In the first 10 s of a light load");
    assertThat(Pages.withFigures(readme, recorded())).isEqualTo(readme);
    assertThat(new RawData(out.resolve("docs/results/runs.jsonl")).runs())
        .isEqualTo(recorded().runs());
  }

  @Test
  void anyOneStepGivesAPageWithTheAnchorsThatOtherPagesUse() throws IOException {
    for (var run : recorded().runs()) {
      assertThat(page(run))
          .contains("\n### Commands\n", "\n## Where etcd is better\n", "**Not measured**")
          .doesNotContain("NaN", "Infinity");
    }
  }

  @Test
  void tablesHaveMediansRangesAndRatios() {
    assertThat(
            page(
                Runs.of(Step.PEAK, 1, ETCD, "puts, ops/s", 1_000),
                Runs.of(Step.PEAK, 2, ETCD, "puts, ops/s", 9_000),
                Runs.of(Step.PEAK, 3, ETCD, "puts, ops/s", 2_000),
                Runs.of(Step.PEAK, 1, KEELSON, "puts, ops/s", 8_000),
                Runs.of(Step.PEAK, 1, NATIVE, "puts, ops/s", 6_000)))
        .contains("| Puts, ops/s | 2,000 (1,000–9,000) | 8,000 | 6,000 | 4.00 | 3.00 | 0.75 |")
        .contains("1 or 3 rounds of `bench`.", "in 0 of 1 figures.");
  }

  @Test
  void stallsHaveATableOnlyIfTheyWereMeasured() {
    String failed = "hung leader disk: failed, calls";

    assertThat(
            page(
                Runs.of(Step.OUTAGES, 1, ETCD, failed, 800),
                Runs.of(Step.OUTAGES, 1, KEELSON, failed, 0)))
        .containsSubsequence(
            "### One slow or stalled member",
            "| Hung leader disk: failed, calls | 800 | 0.0 | 0.00 |");
    assertThat(page(Runs.of(Step.OUTAGES, 1, KEELSON, "write outage, ms", 1)))
        .doesNotContain("stalled member");
  }

  @Test
  void lowerRateIsALossWithoutAKnownCause() {
    assertThat(
            page(
                Runs.of(Step.PEAK, 1, ETCD, "puts, ops/s", 1_000),
                Runs.of(Step.PEAK, 1, KEELSON, "puts, ops/s", 500)))
        .contains("0.5 to 0.5 times etcd's on the JVM.", "in 1 of 1 figures")
        .endsWith("puts, ops/s | 1,000 | 500 | Not profiled | None |\n");
  }

  @Test
  void causeAppearsOnlyForTheBuildThatLoses() {
    var etcd = Runs.of(Step.LIGHT, 1, ETCD, MEMORY, 30);
    var heavy = Runs.of(Step.LIGHT, 1, KEELSON, MEMORY, 130);

    assertThat(page(etcd, Runs.of(Step.LIGHT, 1, KEELSON, MEMORY, 32))).doesNotContain("a heap");
    assertThat(page(etcd, heavy, Runs.of(Step.LIGHT, 1, NATIVE, MEMORY, 20)))
        .contains("used 130 MiB on the JVM and 20.0 MiB in the native build (etcd: 30.0 MiB).")
        .endsWith("| 30.0 | 130 | 20.0 | JVM: a heap | Use the native build |\n");
    assertThat(page(etcd, heavy, Runs.of(Step.LIGHT, 1, NATIVE, MEMORY, 60)))
        .endsWith("| JVM: a heap. Native: not profiled | None |\n");
  }

  @Test
  void otherLoadAndFailuresAreWarnings() {
    assertThat(
            page(
                Runs.of(Step.CRASHES, 1, ETCD, new Run.Found(), 0.3, ""),
                Runs.of(Step.CRASHES, 1, KEELSON, new Run.Found(), 0, "exited:\n# <b>")))
        .contains("**Read the warnings there first.**", "30% in the worst run")
        .contains("makes these figures unreliable: leader crashes.")
        .contains("failed on Keelson: exited: # \\<b>\n", "No fault tests were recorded");
  }

  @Test
  void failedSeedReachesTheSummary() throws IOException {
    var found = new Run.Found();
    FaultTests.readSimulator(
        new Shell.Exit(
            1,
            """
                     1,200  fault crash
            | 1,001 seeds | 2,111,064 events | 0.5 virtual hours | 0 replayed | 1 failed | `x` |
            seed 1000 failed at event 17
            """),
        found);

    assertThat(page(Runs.of(Step.SIMULATOR, 1, KEELSON, found, 0, "")))
        .contains("In 1,001 simulator seeds, **one run violated a rule**.")
        .contains("Faults: crash (1,200).", "- seed 1000 failed.")
        .doesNotContain("no violation");
  }

  @Test
  void fixedSeedStaysOnThePageWithoutChangingTheMeasuredCommit() throws IOException {
    var found = new Run.Found();
    found.add(FaultTests.SEEDS, 10);
    found.add(FaultTests.FAILED, 1);
    found.notes().add("seed 7 failed.");
    var failed = Runs.of(Step.SIMULATOR, 1, KEELSON, found, 0, "");
    var passed = new Run.Found();
    passed.notes().add("seed 7 passes at commit ffffffffffff.");
    var later = Runs.origin("ffffffffffff", "");
    var retest = new Run(Step.RETEST, 7, KEELSON, "", later, failed.startedAt(), 1, 0, "", passed);
    var figures = new Figures(List.of(failed, retest));

    assertThat(FaultTests.failedSeeds(figures)).containsExactly(7);
    assertThat(figures.origins()).containsExactly(Runs.ORIGIN);
    assertThat(figures.problems()).isEmpty();
    assertThat(page(failed, retest))
        .contains("**one run violated a rule** (one run passed after a fix).")
        .contains("- seed 7 failed.", "- seed 7 passes at commit ffffffffffff.");
    var cause = new Causes.Cause(Pattern.compile("seed 7 failed"), "both", "a lost vote", "None");
    assertThat(new ResultsMarkdown(figures, new Causes(List.of(cause))).text())
        .contains("- seed 7 failed. Cause: a lost vote.\n");
  }

  @Test
  void listedCommandsAlsoBuildTheNativeProgramAndWriteThePage() {
    var builds = Map.of(Store.NATIVE, "keelson");
    var origin = new Run.Origin("ffffffffffff", "", builds, "", "./dev results --only=peak");
    var found = Runs.of(Step.PEAK, 1, KEELSON, "puts, ops/s", 2_000).found();

    assertThat(page(new Run(Step.PEAK, 1, KEELSON, "", origin, "", 1, 0, "", found)))
        .containsSubsequence("./dev package --native", "--only=peak", "./dev results --render");
  }

  @Test
  void setupExplainsSeveralCommits() {
    var first = Runs.of(Step.PEAK, 1, KEELSON, "puts, ops/s", 2_000);
    var later = Runs.origin("ffffffffffff", "");
    var second = new Run(Step.PEAK, 2, KEELSON, "", later, "", 1, 0, "", first.found());

    assertThat(page(first)).doesNotContain("the same product code");
    assertThat(page(first, second)).contains("the same product code");
  }

  @Test
  void violationSurvivesALaterCrashOfTheChaosCommand() throws IOException {
    var found = new Run.Found();
    FaultTests.readChaos(
        new Shell.Exit(1, "keelson-set-1: VIOLATED {} checked {}\nError"), 9, found);

    assertThat(page(Runs.of(Step.CHAOS, 1, KEELSON, found, 0, "")))
        .contains(
            "In 0 minutes of chaos tests with 0 scheduled minutes of faults, **one run violated");
  }

  @Test
  void chaosRunsThatDidNotPassReachTheSummary() throws IOException {
    var found = new Run.Found();
    FaultTests.readChaos(
        new Shell.Exit(
            1,
            """
            \r\033[Kset: 3 s\r\033[Kkeelson-set-1: VIOLATED {lost=1} checked {events=5, leases=1}
            \r\033[Kkeelson-bank-1: INVALID {} checked {events=2}
            keelson: runs {INVALID=1, VIOLATED=1}, 2,000 operations, of which 1,900 succeeded

            | `kill-all` | 3 | 1,200 ms |
            """),
        2,
        found);

    assertThat(page(Runs.of(Step.CHAOS, 1, KEELSON, found, 0, "")))
        .contains("**one run violated a rule**, and one run ended without a verdict.")
        .contains("events (7), leases (1).", "kill-all (3)", "run keelson-set-1 ended as VIOLATED");
  }
}
