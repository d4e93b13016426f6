package dev.keelson.bench.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * A plot of lines as SVG, whose colours are those of the page that has it.
 *
 * @param marks places on the x-axis with a name
 */
public record Plot(
    String title, int width, int height, Axis x, Axis y, List<Line> lines, List<Mark> marks) {

  /** An axis with its unit. */
  public record Axis(String label, Scale scale) {}

  /** A point; without a number the line is interrupted. */
  public record Point(double x, double y) {
    boolean isThere() {
      return Double.isFinite(x) && Double.isFinite(y);
    }
  }

  /**
   * A line, with its name at the right end.
   *
   * @param style its classes in the page's style sheet
   */
  public record Line(String label, String style, List<Point> points) {
    public Line {
      points = List.copyOf(points);
    }
  }

  /** A name for what begins at that place of the x-axis. */
  public record Mark(double x, String label) {}

  private record Label(String text, String style, double y) {}

  private static final int LEFT = 52;
  private static final int RIGHT = 92;
  private static final int TOP = 24;
  private static final int BOTTOM = 38;
  private static final int LINE_HEIGHT = 14;
  private static final double MARK_LETTER = 6;

  public Plot {
    lines = List.copyOf(lines);
    marks = List.copyOf(marks);
  }

  /** The whole element; empty if there is no point. */
  public String svg() {
    if (points().findAny().isEmpty()) {
      return "";
    }
    return new Drawing(ticks(x.scale(), Point::x), ticks(y.scale(), Point::y), new StringBuilder())
        .all();
  }

  private Stream<Point> points() {
    return lines.stream().flatMap(line -> line.points().stream()).filter(Point::isThere);
  }

  private List<Scale.Tick> ticks(Scale scale, ToDoubleFunction<Point> value) {
    var values = points().mapToDouble(value).summaryStatistics();
    return scale.ticks(values.getMin(), values.getMax());
  }

  /** The element as far as it is written. */
  private final class Drawing {
    private final List<Scale.Tick> xTicks;
    private final List<Scale.Tick> yTicks;
    private final StringBuilder text;
    private final boolean above;
    private final int top;

    Drawing(List<Scale.Tick> xTicks, List<Scale.Tick> yTicks, StringBuilder text) {
      this.xTicks = xTicks;
      this.yTicks = yTicks;
      this.text = text;
      this.above = namesFitAbove();
      this.top = above ? TOP + 2 * LINE_HEIGHT : TOP;
    }

    String all() {
      add(
          "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">",
          width, height, Markup.escaped(title));
      words(LEFT, 14, "title", "start", title);
      axes();
      marks();
      lines.forEach(line -> add("<path class=\"%s\" d=\"%s\"/>", line.style(), path(line)));
      labels();
      return text.append("</svg>\n").toString();
    }

    /** Whether the names of the marks fit above the plot, in two rows that they take in turn. */
    private boolean namesFitAbove() {
      for (int i = 0; i < marks.size(); i++) {
        double end = i + 2 < marks.size() ? across(marks.get(i + 2).x()) : width;
        if (across(marks.get(i).x()) + MARK_LETTER * marks.get(i).label().length() > end) {
          return false;
        }
      }
      return !marks.isEmpty();
    }

    private void marks() {
      for (int i = 0; i < marks.size(); i++) {
        double at = across(marks.get(i).x());
        int from = above ? TOP + i % 2 * LINE_HEIGHT : TOP;
        add("<path class=\"mark\" d=\"M%.1f %dV%d\"/>", at, from, height - BOTTOM);
        add(
            "<text class=\"mark\" transform=\"translate(%.1f %d) rotate(%d)\">%s</text>",
            at + 3, from + (above ? 9 : 3), above ? 0 : 90, Markup.escaped(marks.get(i).label()));
      }
    }

    private void axes() {
      for (var tick : yTicks) {
        double at = up(tick.value());
        add("<path class=\"grid\" d=\"M%d %.1fH%d\"/>", LEFT, at, width - RIGHT);
        words(LEFT - 5, at + 4, "tick", "end", tick.text());
      }
      for (var tick : xTicks) {
        double at = across(tick.value());
        add("<path class=\"grid\" d=\"M%.1f %dv4\"/>", at, height - BOTTOM);
        words(at, height - BOTTOM + 17, "tick", "middle", tick.text());
      }
      words((LEFT + width - RIGHT) / 2.0, height - 4, "tick", "middle", x.label());
      words(LEFT - 5, top - 10, "tick", "end", y.label());
    }

    /** At the last point of each line, but never on each other. */
    private void labels() {
      var labels = new ArrayList<Label>();
      for (var line : lines) {
        line.points().stream()
            .filter(Point::isThere)
            .reduce((_, last) -> last)
            .ifPresent(last -> labels.add(new Label(line.label(), line.style(), up(last.y()))));
      }
      labels.sort(Comparator.comparingDouble(Label::y));
      // Room for all of those below must be left.
      double free = top;
      double last = height - BOTTOM - LINE_HEIGHT * (labels.size() - 1.0);
      for (var label : labels) {
        double at = Math.max(free, Math.min(label.y(), last));
        words(width - RIGHT + 5, at + 4, label.style(), "start", label.text());
        free = at + LINE_HEIGHT;
        last += LINE_HEIGHT;
      }
    }

    private String path(Line line) {
      var path = new StringBuilder();
      boolean drawing = false;
      for (var point : line.points()) {
        if (point.isThere()) {
          path.append(drawing ? 'L' : 'M')
              .append(String.format(Locale.ROOT, "%.1f %.1f", across(point.x()), up(point.y())))
              // Keeps a point visible whose neighbours are missing.
              .append(drawing ? "" : "h.1");
        }
        drawing = point.isThere();
      }
      return path.toString();
    }

    private double across(double value) {
      return LEFT + part(x.scale(), xTicks, value) * (width - LEFT - RIGHT);
    }

    private double up(double value) {
      return height - BOTTOM - part(y.scale(), yTicks, value) * (height - top - BOTTOM);
    }

    /** From 0 at the first tick to 1 at the last one. */
    private static double part(Scale scale, List<Scale.Tick> ticks, double value) {
      double first = scale.place(ticks.getFirst().value());
      return (scale.place(value) - first) / (scale.place(ticks.getLast().value()) - first);
    }

    private void words(double x, double y, String style, String anchor, String words) {
      add(
          "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>",
          style, x, y, anchor, Markup.escaped(words));
    }

    @com.google.errorprone.annotations.FormatMethod
    private void add(String format, Object... values) {
      text.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
  }
}
