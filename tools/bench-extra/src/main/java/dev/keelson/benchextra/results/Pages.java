package dev.keelson.benchextra.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes the results page, its plots and raw data, and the figures in the README. */
final class Pages {
  private static final String END = "<!-- end -->";

  private final Path out;
  private final Path readme;
  private final Causes causes;

  /** Reads its input immediately: after a measurement, it would be too late to fail. */
  Pages(Path root, Path out) throws IOException {
    this.out = out;
    this.readme = root.resolve("README.md");
    this.causes = Causes.read(root.resolve("docs/results/causes.txt"));
    withFigures(Files.readString(readme), new Figures(List.of()));
  }

  /** Returns the page. */
  Path write(Figures figures) throws IOException {
    var page = new ResultsMarkdown(figures, causes);
    Path plots = Files.createDirectories(out.resolve("docs/results"));
    try (var outdated = Files.newDirectoryStream(plots, "*.svg")) {
      for (Path plot : outdated) {
        Files.delete(plot);
      }
    }
    for (var plot : page.plots().entrySet()) {
      Files.writeString(plots.resolve(plot.getKey()), plot.getValue());
    }
    Files.writeString(plots.resolve("runs.jsonl"), RawData.lines(figures.runs()));
    Files.writeString(out.resolve("README.md"), withFigures(Files.readString(readme), figures));
    return Files.writeString(out.resolve("docs/results.md"), page.text());
  }

  /** Replaces the text between each marker and the next end marker. */
  static String withFigures(String readme, Figures figures) throws IOException {
    var say = new Sentences(figures);
    var parts =
        Map.of(
            "<!-- results: speed -->", say.peak() + say.lightCpu() + say.crash(),
            "<!-- results: costs -->", say.memory() + say.firstSeconds());
    String text = readme;
    for (var part : parts.entrySet()) {
      int marker = text.indexOf(part.getKey());
      int end = text.indexOf(END, Math.max(0, marker));
      if (marker < 0 || end < 0) {
        throw new IOException("README.md must contain " + part.getKey() + ", followed by " + END);
      }
      String sentences = ("\n" + part.getValue()).stripTrailing().replace("\n", "\n  ");
      text = text.substring(0, marker) + part.getKey() + sentences + text.substring(end);
    }
    return text;
  }
}
