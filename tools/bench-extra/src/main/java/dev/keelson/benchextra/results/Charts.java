package dev.keelson.benchextra.results;

import dev.keelson.bench.report.Markup;
import dev.keelson.bench.report.Plot;
import dev.keelson.bench.report.Scale;
import dev.keelson.bench.suite.Disruptions;
import dev.keelson.bench.suite.Store;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The plots as SVG files. They have their own background, so they are legible on any page. */
record Charts(Figures figures) {
  private static final int WIDTH = 760;
  private static final int MARGIN = 12;
  private static final int PANEL = 215;

  /** Wider than the file, which cuts off the unused space for the names of lines. */
  private static final int PANEL_WIDTH = WIDTH + 70;

  private static final int ROW = 16;
  private static final int TOP = 66;

  /** The position of the ratio 1, and the length of a factor of 2. */
  private static final int PARITY = 515;

  private static final int DOUBLING = 42;
  private static final int MAX_DOUBLINGS = 5;

  /** Okabe and Ito's colours, which colour-blind readers can distinguish. */
  private static final String STYLE =
      """
      <style>
      svg { font: 12px Helvetica, Arial, sans-serif }
      .back { fill: #fff } text { fill: #1f2328 } .title { font-weight: 600; font-size: 13px }
      .tick { fill: #59636e } .grid { stroke: #dfe3e8 } text.mark { font-size: 11px }
      path { fill: none } path.mark { stroke: #818b98; stroke-dasharray: 2 3 }
      .etcd { color: #d55e00 } .jvm { color: #0072b2 } .native { color: #009e73 }
      path.line, circle { stroke: currentColor; stroke-width: 1.6; stroke-linejoin: round }
      circle, text.line { fill: currentColor } circle.jvm { fill: none }
      @media (prefers-color-scheme: dark) {
        .back { fill: #0d1117 } text { fill: #e6edf3 } .tick { fill: #9198a1 }
        .grid { stroke: #2a313c }
        .etcd { color: #f0a030 } .jvm { color: #56b4e9 } .native { color: #3fc79a }
      }
      </style>
      """;

  /** A row for each metric, on a logarithmic axis whose ends also hold all larger factors. */
  String ratios() {
    var rows = new StringBuilder();
    int reach = MAX_DOUBLINGS * DOUBLING;
    int y = TOP;
    for (var section : ResultsMarkdown.SECTIONS) {
      var metrics = Metric.of(section.step()).stream().filter(figures::has).toList();
      if (!metrics.isEmpty()) {
        y += ROW + 6;
        rows.append(text(MARGIN, y, "title", "start", section.heading()));
      }
      for (var metric : metrics) {
        y += ROW;
        rows.append(text(2 * MARGIN, y, "", "start", metric.label.replace("`", "")));
        rows.append(path("grid", PARITY - reach, y, "h" + 2 * reach));
        for (String store : metric.step.stores()) {
          if (!store.equals(Subjects.ETCD)) {
            double doublings = Math.log(figures.handicap(metric, store)) / Math.log(2);
            rows.append(
                dot(
                    PARITY - Math.clamp(Math.round(doublings * DOUBLING), -reach, reach),
                    y,
                    store));
          }
        }
      }
    }
    return file("Keelson relative to etcd", y + 3 * ROW, ratioAxis(y + ROW) + rows);
  }

  private static String ratioAxis(int bottom) {
    var axis = new StringBuilder(text(MARGIN, 20, "title", "start", "Keelson relative to etcd"));
    axis.append(dot(18, 42, Store.NATIVE)).append(text(28, 42, "", "start", "native"));
    axis.append(dot(88, 42, Store.KEELSON)).append(text(98, 42, "", "start", "JVM"));
    axis.append(text(PARITY - ROW, 36, "title", "end", "← etcd is better"));
    axis.append(text(PARITY + ROW, 36, "title", "start", "Keelson is better →"));
    for (int i = -MAX_DOUBLINGS; i <= MAX_DOUBLINGS; i++) {
      int x = PARITY + i * DOUBLING;
      String factor = (Math.abs(i) == MAX_DOUBLINGS ? "≥" : "") + (1 << Math.abs(i)) + "×";
      axis.append(path(i == 0 ? "line etcd" : "grid", x, TOP, "V" + bottom));
      for (int y : List.of(TOP - 10, bottom + 10)) {
        axis.append(text(x, y, "tick", "middle", i == 0 ? "equal" : factor));
      }
    }
    return axis.toString();
  }

  boolean hasTimeline() {
    return figures.has(Step.TIMELINE, Disruptions.SLOWEST);
  }

  /** A panel for the first round of each store, because the faults' times vary between rounds. */
  String timeline() {
    var runs =
        Figures.STORES.stream()
            .map(
                store ->
                    Collections.min(
                        figures.of(Step.TIMELINE, store), Comparator.comparingInt(Run::round)))
            .toList();
    var all =
        runs.stream().flatMap(run -> points(run).stream()).filter(point -> point.y() > 0).toList();
    double end = all.stream().mapToDouble(Plot.Point::x).max().orElse(1);
    var millis = all.stream().mapToDouble(Plot.Point::y).summaryStatistics();
    // This invisible line gives all panels the same axes.
    var corners = List.of(new Plot.Point(0, millis.getMin()), new Plot.Point(end, millis.getMax()));
    var body = new StringBuilder();
    int y = MARGIN;
    for (var run : runs) {
      String name = Figures.name(run.store());
      var plot =
          new Plot(
              name + ": slowest put in each " + Disruptions.INTERVAL_MILLIS + " ms",
              PANEL_WIDTH,
              PANEL,
              new Plot.Axis("seconds", Scale.LINEAR),
              new Plot.Axis("ms", Scale.LOGARITHMIC),
              List.of(
                  new Plot.Line("", "", corners),
                  new Plot.Line("", "line " + style(run.store()), points(run))),
              marks(run));
      body.append(
          plot.svg()
              .replace(
                  "<svg ",
                  "<svg y=\"%s\" width=\"%s\" height=\"%s\" ".formatted(y, PANEL_WIDTH, PANEL)));
      y += PANEL;
    }
    return file("Latency through faults", y + MARGIN, body.toString());
  }

  private static List<Plot.Point> points(Run run) {
    var points = new ArrayList<Plot.Point>();
    for (double millis : run.found().figures().getOrDefault(Disruptions.SLOWEST, List.of())) {
      double second = points.size() * (Disruptions.INTERVAL_MILLIS / 1e3);
      points.add(new Plot.Point(second, millis > 0 ? millis : Double.NaN));
    }
    return points;
  }

  private static List<Plot.Mark> marks(Run run) {
    return run.found().figures().keySet().stream()
        .filter(title -> title.startsWith(Disruptions.BEGIN))
        .map(title -> new Plot.Mark(run.value(title), title.substring(Disruptions.BEGIN.length())))
        .toList();
  }

  private static String text(int x, int y, String style, String anchor, String words) {
    return "<text class=\"%s\" x=\"%s\" y=\"%s\" text-anchor=\"%s\">%s</text>\n"
        .formatted(style, x, y + 4, anchor, Markup.escaped(words));
  }

  private static String path(String style, int x, int y, String move) {
    return "<path class=\"%s\" d=\"M%s %s%s\"/>\n".formatted(style, x, y, move);
  }

  /** The JVM's ring is larger, so that both stay visible at equal values. */
  private static String dot(int x, int y, String store) {
    return "<circle class=\"%s\" cx=\"%s\" cy=\"%s\" r=\"%s\"/>\n"
        .formatted(style(store), x, y, store.equals(Store.NATIVE) ? 3.5 : 5.5);
  }

  private static String style(String store) {
    return switch (store) {
      case Store.KEELSON -> "jvm";
      case Store.NATIVE -> "native";
      default -> "etcd";
    };
  }

  private static String file(String title, int height, String body) {
    return """
    <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s">
    <title>%3$s</title>
    %4$s<rect class="back" width="100%%" height="100%%" rx="6"/>
    %5$s</svg>
    """
        .formatted(WIDTH, height, title, STYLE, body);
  }
}
