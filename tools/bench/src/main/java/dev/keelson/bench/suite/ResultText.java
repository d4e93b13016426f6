package dev.keelson.bench.suite;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The medians as tables: for terminals, and for pages in Markdown. */
final class ResultText {
  private ResultText() {}

  static String terminal(Result result) {
    var text = new StringBuilder();
    var names = result.stores().stream().map(Result.Tested::name).toList();
    var titles = result.rows().stream().map(Load::title).toList();
    // Beside another store, nobody needs a unit for other machines.
    boolean alone = names.size() == 1;
    var figures = Stream.of(Figure.values()).filter(one -> alone || one != Figure.LOOPS).toList();
    String row = "%-" + longest(titles) + "s %-" + longest(names) + "s%s\n";
    if (!titles.isEmpty()) {
      text.append(row.formatted("", "", cells(figures, Figure::title)));
    }
    for (var load : result.rows()) {
      String title = load.title();
      for (String name : names) {
        var values = cells(figures, one -> one.text(result.median(load, name, one)));
        text.append(row.formatted(title, name, values));
        title = "";
      }
      for (var pair : result.pairs()) {
        var ratios = cells(figures, one -> ratio(result.ratio(load, one, pair)));
        text.append(row.formatted("", pair.label(), ratios));
      }
    }
    if (!alone && !result.singles().isEmpty()) {
      text.append(String.join(" / ", names)).append('\n');
    }
    result.singles().forEach(single -> text.append(single(single, result.pairs())));
    if (alone) {
      loop(result)
          .ifPresent(
              micros ->
                  text.append(
                      "loops/op: CPU time in units of a reference loop, which takes %.0f µs\n"
                          .formatted(micros)));
    }
    result.warnings().forEach(warning -> text.append(warning).append('\n'));
    return text.toString();
  }

  private static String single(Result.Single single, List<Result.Pair> pairs) {
    var values = single.values();
    // Scripts read the other figures as whole numbers.
    boolean fine = single.reading().section() == Reading.Section.LIGHT;
    var ratios = new StringBuilder();
    for (var pair : pairs) {
      double ratio = values.get(pair.numerator()) / values.get(pair.denominator());
      ratios.append(Double.isFinite(ratio) ? "  " + pair.label() + " " + ratio(ratio) : "");
    }
    var numbers =
        values.stream()
            .map(value -> fine ? number(value) : whole(value))
            .collect(Collectors.joining(" / "));
    return single.title() + ": " + numbers + "\n" + (ratios.isEmpty() ? "" : ratios + "\n");
  }

  private static String cells(List<Figure> figures, Function<Figure, String> cell) {
    return figures.stream()
        .map(figure -> "%11s".formatted(cell.apply(figure)))
        .collect(Collectors.joining());
  }

  private static int longest(List<String> words) {
    return words.stream().mapToInt(String::length).max().orElse(1);
  }

  /** The median time of the calibration, in microseconds. */
  static Optional<Double> loop(Result result) {
    double median = Result.median(result.trials().stream().mapToDouble(Result.Trial::loopMicros));
    return Double.isFinite(median) ? Optional.of(median) : Optional.empty();
  }

  static String ratio(double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "–";
  }

  static String number(double value) {
    return value < 100 ? String.format(Locale.ROOT, "%.1f", value) : whole(value);
  }

  static String whole(double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, "%,.0f", value) : "–";
  }
}
