package dev.keelson.chaos.report;

import dev.keelson.chaos.checkers.Outages;
import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sums over many runs, by program. Used by one thread. */
public final class Totals {
  private static final class Sums {
    private final Map<String, Integer> verdicts = new TreeMap<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Map<String, Duration> outages = new TreeMap<>();
    private final Map<String, String> leftOut = new TreeMap<>();
    private long operations;
    private long succeeded;

    private String longest(String kind) {
      if (outages.containsKey(kind)) {
        return "%,d ms".formatted(outages.getOrDefault(kind, Duration.ZERO).toMillis());
      }
      return faults.containsKey(kind) ? "not measured in isolation" : "-";
    }
  }

  private final Map<String, Sums> programs = new TreeMap<>();

  /**
   * Adds a run.
   *
   * @param program that the members ran
   * @param leftOut faults that were not possible, and why
   */
  public void add(String program, History history, Verdict verdict, Map<String, String> leftOut) {
    Sums sums = programs.computeIfAbsent(program, _ -> new Sums());
    sums.verdicts.merge(verdict.word(), 1, Integer::sum);
    sums.operations += history.operations().size();
    sums.succeeded += history.operations().stream().filter(Operation::isOk).count();
    history.faults().stream()
        .map(Fault::kind)
        .forEach(kind -> sums.faults.merge(kind, 1, Integer::sum));
    Outages.of(history)
        .longest()
        .forEach(
            (kind, longest) ->
                sums.outages.merge(kind, longest, (a, b) -> a.compareTo(b) >= 0 ? a : b));
    sums.leftOut.putAll(leftOut);
  }

  /** One sentence for each program. */
  List<String> summaries() {
    var lines = new ArrayList<String>();
    programs.forEach(
        (program, sums) -> {
          String calls =
              "; %,d of %,d operations succeeded".formatted(sums.succeeded, sums.operations);
          lines.add(program + ": " + counts(sums.verdicts) + (sums.operations == 0 ? "" : calls));
        });
    return lines;
  }

  /** For example, "2 passed, 1 INVALID". */
  private static String counts(Map<String, Integer> counts) {
    return counts.entrySet().stream()
        .map(count -> count.getValue() + " " + count.getKey())
        .collect(Collectors.joining(", "));
  }

  /** A header, and a row for each kind of fault. */
  List<List<String>> faults() {
    var header = new ArrayList<>(List.of("fault"));
    programs.keySet().forEach(program -> header.add(program + ", times"));
    // Outages are known only from the operations of the built-in workloads.
    boolean hasOutages = programs.values().stream().anyMatch(sums -> sums.operations > 0);
    if (hasOutages) {
      programs.keySet().forEach(program -> header.add(program + ", longest without a write"));
    }
    var rows = new ArrayList<List<String>>(List.of(header));
    var kinds = new TreeSet<String>();
    programs.values().forEach(sums -> kinds.addAll(sums.faults.keySet()));
    for (String kind : kinds) {
      var row = new ArrayList<>(List.of(kind));
      programs.values().forEach(sums -> row.add(sums.faults.getOrDefault(kind, 0).toString()));
      if (hasOutages) {
        programs.values().forEach(sums -> row.add(sums.longest(kind)));
      }
      rows.add(row);
    }
    return rows;
  }

  /** One sentence for each fault that could not be injected. */
  List<String> omissions() {
    var lines = new ArrayList<String>();
    programs.forEach(
        (program, sums) ->
            sums.leftOut.forEach(
                (kind, why) ->
                    lines.add("not injected with %s: %s: %s".formatted(program, kind, why))));
    return lines;
  }

  /** The summaries, the faults as a Markdown table, and the omissions. */
  @Override
  public String toString() {
    var table = new ArrayList<String>();
    List<List<String>> rows = faults();
    rows.forEach(row -> table.add("| " + String.join(" | ", row) + " |"));
    table.add(1, "|" + "---|".repeat(rows.getFirst().size()));
    return Stream.of(summaries(), table, omissions())
        .map(lines -> String.join("\n", lines))
        .collect(Collectors.joining("\n\n"))
        .strip();
  }
}
