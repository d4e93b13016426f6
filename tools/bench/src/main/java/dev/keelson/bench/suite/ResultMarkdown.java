package dev.keelson.bench.suite;

import static dev.keelson.bench.report.Markup.plain;
import static dev.keelson.bench.suite.ResultText.number;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Renders the results page in Markdown from {@code results.json}, without measuring anything. */
final class ResultMarkdown {
  /** A store counts as better only if the other one's figure is worse by this factor. */
  private static final double MARGIN = 1.1;

  /** One figure of both stores. The advantage is above 1 where Keelson is better. */
  private record Comparison(
      String section, String title, double peer, double own, double advantage) {
    String text() {
      return "%s (%s compared with %s)".formatted(title, number(own), number(peer));
    }
  }

  private final JsonObject json;
  private final List<String> stores;
  private final String peer;
  private final List<Comparison> comparisons = new ArrayList<>();
  private final StringBuilder text = new StringBuilder("# Results\n");

  private ResultMarkdown(JsonObject json) {
    this.json = json;
    this.stores = objects("stores").stream().map(store -> string(store, "name")).toList();
    this.peer = stores.getFirst();
  }

  static String of(String json) {
    var page = new ResultMarkdown(JsonParser.parseString(json).getAsJsonObject());
    page.compare();
    page.summary();
    page.setup();
    Stream.of(Reading.Section.values()).forEach(page::section);
    page.losses();
    return page.text.toString();
  }

  private void compare() {
    for (var load : objects("loads")) {
      compare(
          load,
          string(load, "title") + ", ops/s",
          store -> value(load, store, "opsPerSecond"),
          true);
      compare(
          load,
          string(load, "title") + ", p99 ms",
          store -> value(load, store, "p99Millis"),
          false);
    }
    for (var single : objects("singles")) {
      compare(single, description(single), store -> value(single, store), false);
    }
  }

  private void compare(
      JsonObject row, String title, ToDoubleFunction<String> figure, boolean higherIsBetter) {
    double theirs = figure.applyAsDouble(peer);
    double own = figure.applyAsDouble(stores.getLast());
    double advantage = higherIsBetter ? own / theirs : theirs / own;
    if (stores.size() > 1 && !Double.isNaN(advantage)) {
      comparisons.add(new Comparison(sectionOf(row), title, theirs, own, advantage));
    }
  }

  private void summary() {
    if (!comparisons.isEmpty()) {
      heading("Summary");
      text.append(conclusion(comparisons));
      var sorted =
          comparisons.stream().sorted(Comparator.comparingDouble(Comparison::advantage)).toList();
      if (sorted.getLast().advantage() > MARGIN) {
        text.append("Keelson's largest lead: ").append(sorted.getLast().text()).append(".\n");
      }
      if (sorted.getFirst().advantage() < 1 / MARGIN) {
        text.append("Keelson's largest deficit: ").append(sorted.getFirst().text()).append(".\n");
      }
    }
  }

  private String conclusion(List<Comparison> some) {
    return "Figures compared: %d. Keelson is more than 10%% better in %d, and %s in %d.\n"
        .formatted(
            some.size(),
            some.stream().filter(one -> one.advantage() > MARGIN).count(),
            peer,
            some.stream().filter(one -> one.advantage() < 1 / MARGIN).count());
  }

  private void setup() {
    heading("Setup");
    text.append("- Machine, shared by members and clients: " + string(json, "machine") + "\n");
    for (var store : objects("stores")) {
      text.append("- " + string(store, "name") + ": " + string(store, "version") + "\n");
    }
    text.append("- Started: " + string(json, "startedAt") + "\n");
    text.append(
        "- Rounds: "
            + string(json, "rounds")
            + ". Figures are medians, with the range in parentheses.\n");
    for (var warning : json.getAsJsonArray("warnings")) {
      text.append("- **Warning:** " + plain(warning.getAsString()) + "\n");
    }
    text.append('\n').append(json.get("command").getAsString().indent(4));
  }

  private void section(Reading.Section section) {
    String name = section.name();
    var loads = objects("loads").stream().filter(row -> sectionOf(row).equals(name)).toList();
    var singles = objects("singles").stream().filter(row -> sectionOf(row).equals(name)).toList();
    if (loads.isEmpty() && singles.isEmpty()) {
      return;
    }
    text.append("\n## ").append(section.title()).append('\n');
    var own = comparisons.stream().filter(one -> one.section().equals(name)).toList();
    text.append(own.isEmpty() ? "" : "\n" + conclusion(own));
    loads(loads, List.of("opsPerSecond", "p99Millis"), List.of("ops/s", "p99 ms"));
    loads(
        loads,
        List.of("p50Millis", "cpuMicrosPerOp", "memoryMiB"),
        List.of("p50 ms", "CPU µs/op", "MiB"));
    if (!singles.isEmpty()) {
      header(stores);
      for (var single : singles) {
        row(
            description(single),
            stores.stream()
                .map(store -> number(value(single, store)) + range(single, "ranges", store))
                .toList());
      }
    }
  }

  private void loads(List<JsonObject> loads, List<String> fields, List<String> titles) {
    if (!loads.isEmpty()) {
      header(
          titles.stream()
              .flatMap(title -> stores.stream().map(store -> store + " " + title))
              .toList());
    }
    for (var load : loads) {
      var cells = new ArrayList<String>();
      for (String field : fields) {
        stores.forEach(
            store ->
                cells.add(number(value(load, store, field)) + range(load, store, field + "Range")));
      }
      row(string(load, "title"), cells);
    }
  }

  private void losses() {
    var losses = comparisons.stream().filter(one -> one.advantage() < 1 / MARGIN).toList();
    if (!losses.isEmpty()) {
      text.append("\n## Where ").append(peer).append(" is better\n");
      header(List.of(peer, stores.getLast()));
      losses.forEach(one -> row(one.title(), List.of(number(one.peer()), number(one.own()))));
    }
  }

  private void heading(String title) {
    text.append("\n## ").append(title).append("\n\n");
  }

  private void header(List<String> columns) {
    text.append('\n');
    row("Measurement", columns);
    text.append("|---".repeat(columns.size() + 1)).append("|\n");
  }

  private void row(String title, List<String> cells) {
    text.append("| ").append(title).append(" | ").append(String.join(" | ", cells)).append(" |\n");
  }

  private List<JsonObject> objects(String name) {
    return json.getAsJsonArray(name).asList().stream().map(JsonElement::getAsJsonObject).toList();
  }

  // Files of earlier releases have no sections, descriptions or ranges.

  private static String sectionOf(JsonObject row) {
    var usual = row.has("load") ? Reading.Section.THROUGHPUT : Reading.Section.RESOURCES;
    return row.has("section") ? string(row, "section") : usual.name();
  }

  private static String description(JsonObject single) {
    return string(single, single.has("description") ? "description" : "title");
  }

  private static String range(JsonObject row, String outer, String inner) {
    double min = value(row, outer, inner, "min");
    double max = value(row, outer, inner, "max");
    return min < max ? " (%s–%s)".formatted(number(min), number(max)) : "";
  }

  /** Not a number if the path leads to nothing. */
  private static double value(JsonObject row, String... path) {
    JsonElement found = row;
    for (String name : path) {
      found = found.getAsJsonObject().get(name);
      if (found == null || found.isJsonNull()) {
        return Double.NaN;
      }
    }
    return found.getAsDouble();
  }

  private static String string(JsonObject object, String name) {
    return plain(object.get(name).getAsString());
  }
}
