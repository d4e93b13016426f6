package dev.keelson.chaos.report;

import dev.keelson.chaos.checkers.Outages;
import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.Operation;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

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

  /** A Markdown table, after a line with the sums of each program. */
  @Override
  public String toString() {
    var text = new StringBuilder();
    programs.forEach(
        (program, sums) ->
            text.append(
                "%s: runs %s, %,d operations, of which %,d succeeded%n"
                    .formatted(program, sums.verdicts, sums.operations, sums.succeeded)));
    text.append("\n| fault |");
    programs.keySet().forEach(program -> text.append(" %s, times |".formatted(program)));
    programs
        .keySet()
        .forEach(program -> text.append(" %s, longest without a write |".formatted(program)));
    text.append("\n|---|").append("---|".repeat(2 * programs.size())).append('\n');
    var kinds = new TreeSet<String>();
    programs.values().forEach(sums -> kinds.addAll(sums.faults.keySet()));
    for (String kind : kinds) {
      text.append("| `").append(kind).append("` |");
      programs
          .values()
          .forEach(sums -> text.append(" %d |".formatted(sums.faults.getOrDefault(kind, 0))));
      programs.values().forEach(sums -> text.append(" %s |".formatted(sums.longest(kind))));
      text.append('\n');
    }
    programs.forEach(
        (program, sums) ->
            sums.leftOut.forEach(
                (kind, why) ->
                    text.append("%nnot injected with %s: `%s`: %s".formatted(program, kind, why))));
    return text.toString();
  }
}
