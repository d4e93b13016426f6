package dev.keelson.bench.suite;

import dev.keelson.bench.report.Course;
import dev.keelson.bench.report.Markup;
import dev.keelson.bench.report.Plot;
import dev.keelson.bench.report.Plot.Axis;
import dev.keelson.bench.report.Plot.Line;
import dev.keelson.bench.report.Plot.Mark;
import dev.keelson.bench.report.Plot.Point;
import dev.keelson.bench.report.Scale;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** All that was found as one page, which loads nothing from elsewhere. */
final class ResultPage {
  private static final int WIDTH = 420;
  private static final int HEIGHT = 230;
  private static final Axis MILLIS = new Axis("ms", Scale.LOGARITHMIC);

  private final Result result;
  private final StringBuilder text = new StringBuilder();

  private ResultPage(Result result) {
    this.result = result;
  }

  static String of(Result result) {
    var page = new ResultPage(result);
    page.head();
    page.costs();
    page.memory();
    page.latencies();
    page.table();
    page.repeat();
    return page.text.append("</main>\n</html>\n").toString();
  }

  private String title() {
    return result.stores().reversed().stream()
        .map(Result.Tested::name)
        .collect(Collectors.joining(" compared with "));
  }

  private void head() {
    text.append(PageStyle.head(Markup.escaped(title())));
    add("<h1>%s</h1>", title());
    add(
        "<p>Three members each on one machine: %s. %s, each with new members, measured on %s.</p>",
        result.setting().machine(),
        result.plan().rounds() == 1
            ? "A single round"
            : "Medians of %d rounds".formatted(result.plan().rounds()),
        DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC)
            .format(result.setting().startedAt()));
    text.append("<ul class=\"stores\">\n");
    for (var store : result.stores()) {
      add(
          "<li class=\"%s\"><b>%s</b> %s <code>%s</code></li>",
          style(store), store.name(), store.version(), store.store().command());
    }
    text.append("</ul>\n");
    result.warnings().forEach(warning -> add("<p class=\"warning\">%s</p>", warning));
  }

  /** Keelson has the same colour in every page. */
  private static String style(Result.Tested store) {
    return switch (store.name()) {
      case Store.KEELSON -> "own";
      case Store.NATIVE -> "native";
      default -> "peer";
    };
  }

  /** Bars. Operations of different loads differ a thousandfold, so each has its own scale. */
  private void costs() {
    text.append("<h2>CPU time of an operation, µs</h2>\n");
    text.append("<p>Sum over all members. Each load has its own scale.</p>\n");
    text.append("<div class=\"bars\">\n");
    for (var load : result.rows()) {
      add("<div class=\"load\">%s</div>", load.title());
      double most =
          result.stores().stream()
              .mapToDouble(store -> result.median(load, store.name(), Figure.CPU))
              .filter(Double::isFinite)
              .max()
              .orElse(1);
      for (var store : result.stores()) {
        double value = result.median(load, store.name(), Figure.CPU);
        add(
            "<div class=\"bar %s\"><span>%s</span><i style=\"width:%.1f%%\"></i><b>%s</b></div>",
            style(store),
            store.name(),
            Double.isFinite(value) ? value / most * 65 : 0,
            Figure.CPU.text(value));
      }
    }
    text.append("</div>\n");
  }

  private void memory() {
    var marks = new ArrayList<Mark>();
    var loads = new ArrayList<>(result.plan().loads());
    loads.removeIf(Load::isScenario);
    int end = 0;
    for (var load : loads) {
      marks.add(new Mark(end, load.title()));
      end += result.plan().measuredSeconds(load);
    }
    var lines = new ArrayList<Line>();
    for (var store : result.stores()) {
      var points = new ArrayList<Point>();
      int begin = 0;
      for (var load : loads) {
        if (load.fromStart()) {
          points.add(new Point(begin, Double.NaN));
        }
        var memory = result.eachSecond(load, store.name(), Course.Second::memoryMiB);
        for (int i = 0; i < memory.size(); i++) {
          points.add(new Point(begin + i + 1.0, memory.get(i)));
        }
        begin += result.plan().measuredSeconds(load);
      }
      lines.add(new Line(store.name(), "line " + style(store), points));
    }
    text.append("<h2>Memory over time</h2>\n");
    text.append(
        "<p>Sum over three members during the measured seconds of each load. A gap in the line"
            + " marks new members.</p>\n"
            + "<div class=\"wide\">\n");
    text.append(
        new Plot(
                "Memory of three members",
                2 * WIDTH,
                2 * HEIGHT - 100,
                new Axis("measured seconds", Scale.LINEAR),
                new Axis("MiB", Scale.LINEAR),
                lines,
                marks)
            .svg());
    text.append("</div>\n");
  }

  private void latencies() {
    text.append("<h2>Latency</h2>\n");
    text.append("<p>Each second is the median of that second in all rounds.</p>\n");
    for (var load : result.rows()) {
      add("<h3>%s</h3>", load.title());
      add("<p><code>keelson bench %s</code></p>", load.arguments());
      text.append("<div class=\"pair\">\n");
      text.append(
          plot(
              load.title() + ": over time",
              new Axis("seconds", Scale.LINEAR),
              store ->
                  List.of(
                      overTime(load, store, " p50", "", Course.Second::p50Micros),
                      overTime(load, store, " p99", " tail", Course.Second::p99Micros))));
      text.append(
          plot(
              load.title() + ": by percentile",
              new Axis("% of operations", Scale.NINES),
              store -> List.of(byShare(load, store))));
      text.append("</div>\n");
    }
  }

  private String plot(String title, Axis x, Function<Result.Tested, List<Line>> lines) {
    var all = result.stores().stream().flatMap(store -> lines.apply(store).stream()).toList();
    return new Plot(title, WIDTH, HEIGHT, x, MILLIS, all, List.of()).svg();
  }

  private Line overTime(
      Load load,
      Result.Tested store,
      String name,
      String style,
      ToDoubleFunction<Course.Second> figure) {
    var seconds = result.eachSecond(load, store.name(), figure);
    return new Line(
        store.name() + name,
        "line " + style(store) + style,
        IntStream.range(0, seconds.size())
            .mapToObj(i -> new Point(i + 1.0, seconds.get(i) / 1e3))
            .toList());
  }

  private Line byShare(Load load, Result.Tested store) {
    var latencies = result.latencies(load, store.name());
    return new Line(
        store.name(),
        "line " + style(store),
        IntStream.range(0, latencies.size())
            .mapToObj(i -> new Point(Course.SHARES.get(i), latencies.get(i) / 1e3))
            .toList());
  }

  private void table() {
    text.append("<h2>Figures</h2>\n<div class=\"wide\"><table class=\"loads\">\n");
    text.append("<tr><th>load</th><th></th>");
    for (var figure : Figure.values()) {
      add("<th>%s</th>", figure.title());
    }
    text.append("</tr>\n");
    for (var load : result.rows()) {
      String title = load.title();
      for (var store : result.stores()) {
        add("<tr class=\"%s\"><td>%s</td><td>%s</td>", style(store), title, store.name());
        for (var figure : Figure.values()) {
          add("<td>%s</td>", figure.text(result.median(load, store.name(), figure)));
        }
        text.append("</tr>\n");
        title = "";
      }
      for (var pair : result.pairs()) {
        add("<tr class=\"ratio\"><td></td><td>%s</td>", pair.label());
        for (var figure : Figure.values()) {
          add("<td>%s</td>", ResultText.ratio(result.ratio(load, figure, pair)));
        }
        text.append("</tr>\n");
      }
    }
    text.append("</table></div>\n");
    singles();
  }

  private void singles() {
    if (!result.singles().isEmpty()) {
      text.append("<div class=\"wide\"><table>\n<tr><th></th>");
      result.stores().forEach(store -> add("<th>%s</th>", store.name()));
      text.append("</tr>\n");
      for (var single : result.singles()) {
        add("<tr><td>%s</td>", single.title());
        single.values().forEach(value -> add("<td>%s</td>", ResultText.number(value)));
        text.append("</tr>\n");
      }
      text.append("</table></div>\n");
    }
    ResultText.loop(result)
        .ifPresent(
            micros ->
                add(
                    "<p>loops/op is the CPU time of an operation in units of a reference loop,"
                        + " which takes %.0f µs here. Use it to compare different machines.</p>",
                    micros));
  }

  private void repeat() {
    text.append("<h2>Reproduce</h2>\n");
    add("<pre>%s</pre>", result.setting().command());
    text.append(
        "<p><code>results.json</code> in the same directory contains every run. Unless its command"
            + " says otherwise, each load used 256 clients on 64 connections to all three members,"
            + " and values of 256 bytes.</p>\n");
  }

  /** Texts among the values are escaped. */
  @com.google.errorprone.annotations.FormatMethod
  private void add(String format, Object... values) {
    var safe = new Object[values.length];
    for (int i = 0; i < values.length; i++) {
      safe[i] = values[i] instanceof String word ? Markup.escaped(word) : values[i];
    }
    text.append(String.format(Locale.ROOT, format, safe)).append('\n');
  }
}
