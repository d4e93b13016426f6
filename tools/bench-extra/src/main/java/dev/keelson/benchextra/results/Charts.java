package dev.keelson.benchextra.results;

import static dev.keelson.bench.report.Markup.escaped;

import dev.keelson.bench.report.Plot;
import dev.keelson.bench.report.Scale;
import dev.keelson.bench.suite.Disruptions;
import dev.keelson.bench.suite.Store;
import dev.keelson.benchextra.results.Figures.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Plots as SVG files. They have their own background, so they are legible on any page. */
final class Charts {
  private static final int WIDTH = 880;
  private static final int MARGIN = 12;
  private static final int PANEL = 215;
  private static final int BAR = 18;
  private static final int BAR_NAMES = 96;
  private static final int BAR_LENGTH = 250;

  /** Okabe and Ito's colours, which colour-blind readers can distinguish. */
  private static final String STYLE =
      """
      <style>
      svg { font: 12px -apple-system, "Segoe UI", Helvetica, Arial, sans-serif }
      .back { fill: #fff } text { fill: #1f2328 } .title { font-weight: 600; font-size: 13px }
      .tick { fill: #59636e } .grid { stroke: #dfe3e8 } text.mark { font-size: 11px }
      path.mark { stroke: #818b98; stroke-dasharray: 2 3 } .range { stroke: #1f2328 }
      .etcd { color: #d55e00 } .jvm { color: #0072b2 } .native { color: #009e73 }
      path { fill: none }
      path.line { stroke: currentColor; stroke-width: 1.6; stroke-linejoin: round }
      .bar, text.line { fill: currentColor }
      @media (prefers-color-scheme: dark) {
        .back { fill: #0d1117 } text { fill: #e6edf3 } .tick { fill: #9198a1 }
        .grid { stroke: #2a313c } .range { stroke: #e6edf3 }
        .etcd { color: #f0a030 } .jvm { color: #56b4e9 } .native { color: #3fc79a }
      }
      </style>
      """;

  private Charts() {}

  /** A panel for the first run of each store, all with the same axes. */
  static String timeline(Figures figures) {
    var runs = new ArrayList<Run>();
    for (String store : figures.stores(Step.TIMELINE)) {
      figures.of(Step.TIMELINE).stream()
          .filter(run -> run.store().equals(store))
          .limit(1)
          .forEach(runs::add);
    }
    var all =
        runs.stream().flatMap(run -> points(run).stream()).filter(point -> point.y() > 0).toList();
    double end = all.stream().mapToDouble(Plot.Point::x).max().orElse(1);
    var latencies = all.stream().mapToDouble(Plot.Point::y).summaryStatistics();
    // Invisible; it gives all panels the same axes.
    var bounds =
        new Plot.Line(
            "",
            "bounds",
            List.of(
                new Plot.Point(0, Math.min(1, latencies.getMin())),
                new Plot.Point(end, latencies.getMax())));
    var body = new StringBuilder();
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      var line =
          new Plot.Line(Figures.name(run.store()), "line " + style(run.store()), points(run));
      var plot =
          new Plot(
              Figures.name(run.store()) + ": slowest put in each 250 ms",
              WIDTH - MARGIN,
              PANEL,
              new Plot.Axis(i == runs.size() - 1 ? "seconds" : "", Scale.LINEAR),
              new Plot.Axis("ms", Scale.LOGARITHMIC),
              List.of(bounds, line),
              marks(run));
      String place =
          "<svg y=\"%d\" width=\"%d\" height=\"%d\" "
              .formatted(MARGIN + i * PANEL, WIDTH - MARGIN, PANEL);
      body.append(plot.svg().replace("<svg ", place));
    }
    return file("Latency through disruptions", runs.size() * PANEL + 2 * MARGIN, body);
  }

  private static List<Plot.Point> points(Run run) {
    var values = run.values(Disruptions.SLOWEST);
    return IntStream.range(0, values.size())
        .mapToObj(
            i ->
                new Plot.Point(
                    i * Disruptions.INTERVAL_MILLIS / 1e3,
                    values.get(i) > 0 ? values.get(i) : Double.NaN))
        .toList();
  }

  private static List<Plot.Mark> marks(Run run) {
    return run.found().figures().keySet().stream()
        .filter(title -> title.startsWith(Disruptions.BEGIN))
        .map(
            title ->
                new Plot.Mark(
                    run.values(title).getFirst(), title.substring(Disruptions.BEGIN.length())))
        .toList();
  }

  /** Medians as bars and ranges as lines, in two columns. Each figure has its own scale. */
  static String bars(String title, List<Row> rows, List<String> stores) {
    var body = new StringBuilder();
    int height = (stores.size() + 2) * BAR;
    text(body, MARGIN, 2 * MARGIN, "tick", title);
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      int x = MARGIN + i % 2 * WIDTH / 2;
      int y = 3 * MARGIN + i / 2 * height;
      text(body, x, y + 13, "title", ResultsMarkdown.capitalized(row.title()));
      double most =
          stores.stream()
              .mapToDouble(store -> row.spread(store).max())
              .filter(max -> max > 0)
              .max()
              .orElse(1);
      for (String store : stores) {
        y += BAR;
        var spread = row.spread(store);
        text(body, x, y + 13, "tick", Figures.name(store));
        if (spread.min() >= 0) {
          double scale = BAR_LENGTH / most;
          int left = x + BAR_NAMES;
          body.append(
              String.format(
                  Locale.ROOT,
                  "<rect class=\"bar %s\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"12\" rx=\"2\"/>"
                      + "<path class=\"range\" d=\"M%.1f %dH%.1f\"/>\n",
                  style(store),
                  left,
                  y + 3,
                  Math.max(2, spread.median() * scale),
                  left + spread.min() * scale,
                  y + 9,
                  left + spread.max() * scale));
          text(
              body,
              left + 7 + (int) (spread.max() * scale),
              y + 13,
              "",
              Figures.number(spread.median()));
        }
      }
    }
    return file(title, 3 * MARGIN + Math.ceilDiv(rows.size(), 2) * height, body);
  }

  private static void text(StringBuilder body, int x, int y, String style, String words) {
    body.append(
        "<text class=\""
            + style
            + "\" x=\""
            + x
            + "\" y=\""
            + y
            + "\">"
            + escaped(words)
            + "</text>\n");
  }

  private static String style(String store) {
    return switch (store) {
      case Store.KEELSON -> "jvm";
      case Store.NATIVE -> "native";
      default -> "etcd";
    };
  }

  private static String file(String title, int height, StringBuilder body) {
    return String.format(
        Locale.ROOT,
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d">
        <title>%3$s</title>
        %4$s<rect class="back" width="100%%" height="100%%" rx="6"/>
        %5$s</svg>
        """,
        WIDTH,
        height,
        escaped(title),
        STYLE,
        body);
  }
}
