package dev.keelson.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.chaos.checkers.Findings;
import dev.keelson.chaos.checkers.GeneratedHistories;
import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.Item;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run's page shows its violations, and loads nothing from elsewhere. */
class ReportDirectoryTest {
  @TempDir private Path directory;

  @Test
  void theGuiltyOperationAndTheFaultsAreOnThePage() throws IOException {
    History history = GeneratedHistories.of(1);
    var findings = new Findings();
    findings.violation("a-rule", "it is <wrong>", history.operations().get(5));

    String page = Timeline.of("a run", history, findings.verdict());

    assertThat(page).contains("VIOLATED", "a-rule", "it is &lt;wrong&gt;", "class=\"guilty\"");
    assertThat(page).contains("class=\"fault\"").doesNotContain("<script", "http://", "https://");
  }

  @Test
  void theIndexLeadsToEveryRun() throws IOException {
    var report = new ReportDirectory(directory.resolve("report"));
    History history = GeneratedHistories.of(2);
    Verdict passed = new Findings().verdict();
    var gap = new Findings();
    gap.gap("nothing happened");

    report.add("first", "keelson", history, passed, Map.of());
    report.add("second", "keelson", history, gap.verdict(), Map.of());

    String index = Files.readString(directory.resolve("report/index.html"));
    assertThat(index).contains("first/timeline.html", "second/timeline.html", "INVALID");
    assertThat(index)
        .contains("<td>none</td>", "<td>nothing happened</td>", "1 INVALID, 1 passed")
        .contains("<td>" + history.faults().getFirst().kind() + "</td>")
        .doesNotContain("{}", "|", "`", "<pre>");
    assertThat(directory.resolve("report/second/timeline.html")).exists();
  }

  @Test
  void runWithoutOperationsShowsItsFaultsAtTheirTimes() {
    long second = 1_000_000_000L;
    var history =
        History.of(
            List.of(
                new Item.Mark(Item.Moment.WORK_STARTED, 0),
                new Fault("pause-service", "pause <app>", 5 * second, 10 * second, true, "seen"),
                new Item.Mark(Item.Moment.WORK_ENDED, 20 * second)));

    assertThat(Timeline.of("a run", history, new Findings().verdict()))
        .contains("0 to 20.0 s", "<td>pause &lt;app&gt;</td><td>5.0 s</td><td>10.0 s</td>")
        .contains("x=\"690\" y=\"0\" width=\"600\"");
  }

  @Test
  void programsStandSideBySideWithWhatWasLeftOut() {
    var totals = new Totals();
    History history = GeneratedHistories.of(2);
    String kind = history.faults().getFirst().kind();

    totals.add("keelson", history, new Findings().verdict(), Map.of());
    totals.add("etcd", history, new Findings().verdict(), Map.of("hang-disk", "it cannot"));

    assertThat(totals.toString())
        .contains("| fault | etcd, times | keelson, times |")
        .containsPattern("\\| " + kind + " \\| (\\d+) \\| \\1 \\| (.+) \\| \\2 \\|")
        .contains("not injected with etcd: hang-disk: it cannot");
  }
}
