package dev.keelson.chaos.report;

import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.checkers.Violation;
import dev.keelson.chaos.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A directory of runs: {@code index.html}, and for each run its timeline beside its history. */
public final class ReportDirectory {
  private record Run(String name, Verdict verdict, int operations, int faults) {}

  private final Path directory;
  private final List<Run> runs = new ArrayList<>();
  private final Totals totals = new Totals();

  public ReportDirectory(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
  }

  /** The directory for a run's history and its members' logs. */
  public Path directoryOf(String run) throws IOException {
    return Files.createDirectories(directory.resolve(run));
  }

  /**
   * Writes the run's page and rewrites the index, so that it is complete after every run.
   *
   * @param program that the members ran
   * @param leftOut faults that were not possible, and why
   */
  public void add(
      String run, String program, History history, Verdict verdict, Map<String, String> leftOut)
      throws IOException {
    Files.writeString(
        directoryOf(run).resolve("timeline.html"), Timeline.of(run, history, verdict));
    runs.add(new Run(run, verdict, history.operations().size(), history.faults().size()));
    totals.add(program, history, verdict, leftOut);
    Files.writeString(directory.resolve("index.html"), index());
  }

  /** Sums over all runs so far. */
  public Totals totals() {
    return totals;
  }

  private static String findings(Verdict verdict) {
    if (verdict.convicts()) {
      Violation first = verdict.violations().getFirst();
      long others = verdict.found().values().stream().mapToLong(Long::longValue).sum() - 1;
      return first.rule()
          + ": "
          + first.explanation()
          + (others == 0 ? "" : "; " + others + " more");
    }
    return verdict.gaps().isEmpty() ? "none" : verdict.gaps().getFirst();
  }

  private String index() {
    var body =
        new StringBuilder(
            "<table><tr><th>run</th><th>verdict</th><th>operations</th><th>faults</th>"
                + "<th>findings</th></tr>");
    for (Run run : runs) {
      String word = run.verdict().word();
      body.append("<tr><td><a href=\"").append(Html.text(run.name()));
      body.append("/timeline.html\">").append(Html.text(run.name()));
      body.append("</a></td><td class=\"").append(word.toLowerCase(Locale.ROOT));
      body.append("\">")
          .append(word)
          .append("</td><td>")
          .append(run.operations() == 0 ? "-" : "%,d".formatted(run.operations()));
      body.append("</td><td>").append(run.faults()).append("</td><td>");
      body.append(Html.text(findings(run.verdict()))).append("</td></tr>");
    }
    body.append("</table><h2>Totals</h2>");
    totals.summaries().forEach(line -> body.append(Html.paragraph(line)));
    body.append(Html.table(totals.faults()));
    totals.omissions().forEach(line -> body.append(Html.paragraph(line)));
    return Html.page("Keelson chaos test report", "", body.toString());
  }
}
