package dev.keelson.benchextra.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the results page, its plot and raw data, and the table in the README. */
final class Pages {
  private static final Pattern TABLE =
      Pattern.compile("(?s)(?<=<!-- results -->\n).*?(?=<!-- end -->)");

  private final Path out;
  private final Path readme;
  private final List<Loss> losses;

  /** Reads its input immediately: after a measurement, it would be too late to fail. */
  Pages(Path root, Path out) throws IOException {
    this.out = out;
    this.readme = root.resolve("README.md");
    this.losses = Loss.read(root.resolve("docs/results/causes.txt"));
    if (!TABLE.matcher(Files.readString(readme)).find()) {
      throw new IOException("README.md must contain <!-- results -->, followed by <!-- end -->");
    }
  }

  /** Returns the page. */
  Path write(Figures figures) throws IOException {
    if (Stream.of(Metric.values()).noneMatch(figures::has)) {
      throw new IOException("cannot write the page: no figure has three rounds on every store");
    }
    var page = new ResultsMarkdown(figures, losses);
    Path raw = Files.createDirectories(out.resolve("docs/results")).resolve("runs.jsonl");
    Files.writeString(raw, RawData.lines(figures.runs()));
    Files.writeString(raw.resolveSibling("headlines.svg"), new Charts(figures).headlines());
    String table = Matcher.quoteReplacement(page.headlines());
    Files.writeString(
        out.resolve("README.md"), TABLE.matcher(Files.readString(readme)).replaceFirst(table));
    return Files.writeString(out.resolve("docs/results.md"), page.text());
  }
}
