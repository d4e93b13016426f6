package dev.keelson.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Sums up many runs as text. Not thread-safe. */
public final class Tally {
  private static final String FAULT = "fault ";
  private static final int RAREST = 6;
  private static final double SECOND = 1e9;

  private final Map<String, Long> counts = new TreeMap<>();
  private long seeds;
  private long events;
  private long virtualNanos;
  private long failures;
  private long replayed;

  public void add(Simulation.Result result) {
    seeds++;
    events += result.events();
    virtualNanos += result.virtualNanos();
    failures += result.failure().isPresent() ? 1 : 0;
    result.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
  }

  /** Counts a run that was repeated with the same events. */
  public void addReplay() {
    replayed++;
  }

  public long seeds() {
    return seeds;
  }

  public long events() {
    return events;
  }

  /**
   * The runs and failures so far.
   *
   * @param nanos that they took
   */
  public List<String> progress(long nanos) {
    var lines = new ArrayList<String>();
    lines.add(
        "%,d seeds, %,d events (%,.0f/s), %.2f virtual hours (%.0f times real time)"
            .formatted(
                seeds,
                events,
                events / (nanos / SECOND),
                virtualNanos / SECOND / 3_600,
                (double) virtualNanos / nanos));
    lines.add("  faults: " + listed(named(true)));
    lines.add("  rarest: " + listed(named(false).stream().limit(RAREST).toList()));
    return lines;
  }

  private List<Map.Entry<String, Long>> named(boolean faults) {
    return counts.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(FAULT) == faults)
        .sorted(Comparator.comparingLong(Map.Entry<String, Long>::getValue))
        .toList();
  }

  private static String listed(List<Map.Entry<String, Long>> entries) {
    return entries.stream()
        .map(entry -> "%s %,d".formatted(withoutPrefix(entry.getKey()), entry.getValue()))
        .collect(Collectors.joining(", "));
  }

  private static String withoutPrefix(String what) {
    return what.startsWith(FAULT) ? what.substring(FAULT.length()) : what;
  }

  /** Every event by name, with its count. */
  public List<String> everything() {
    return counts.entrySet().stream()
        .map(entry -> "  %,12d  %s".formatted(entry.getValue(), entry.getKey()))
        .toList();
  }

  /**
   * All of it as one row of a table.
   *
   * @param command that repeats the runs
   */
  public String row(String command) {
    return "| %,d seeds | %,d events | %.1f virtual hours | %,d replayed | %,d failed | `%s` |"
        .formatted(seeds, events, virtualNanos / SECOND / 3_600, replayed, failures, command);
  }
}
