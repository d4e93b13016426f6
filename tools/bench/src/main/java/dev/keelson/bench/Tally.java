package dev.keelson.bench;

import dev.keelson.bench.report.Course;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** The counts of one event loop; written by that loop alone, and added up at the end. */
final class Tally {
  /**
   * Error texts may contain numbers that differ each time; beyond this many kinds they are counted
   * together.
   */
  static final int MAX_ERROR_KINDS = 50;

  static final String OTHER_ERRORS = "other errors";

  private static final long LEAST_NANOS = 1_000;
  private static final long MOST_NANOS = 3_600_000_000_000L;
  private static final int SIGNIFICANT_DIGITS = 3;

  private final Histogram reads = histogram();
  private final Histogram writes = histogram();
  private final Map<String, Long> errors = new TreeMap<>();
  private final Timeline timeline = new Timeline();
  private long misses;
  private long conflicts;
  private long unfinished;
  private long unsent;

  private static Histogram histogram() {
    return new Histogram(LEAST_NANOS, MOST_NANOS, SIGNIFICANT_DIGITS);
  }

  /**
   * Counts an operation.
   *
   * @param afterNanos when its answer came, since the measurement began
   */
  void answered(Call call, long latencyNanos, Workload.Outcome outcome, long afterNanos) {
    var histogram = call.isRead() ? reads : writes;
    long latency = Math.clamp(latencyNanos, 0, MOST_NANOS);
    histogram.recordValue(latency);
    timeline.answered(latency, afterNanos);
    switch (outcome) {
      case DONE -> {}
      case MISS -> misses++;
      case CONFLICT -> conflicts++;
    }
  }

  void failed(String error) {
    failed(error, 1);
  }

  private void failed(String error, long times) {
    boolean known = errors.containsKey(error) || errors.size() < MAX_ERROR_KINDS;
    errors.merge(known ? error : OTHER_ERRORS, times, Long::sum);
  }

  /** Counts an operation that was in flight when the measurement ended. */
  void unfinished() {
    unfinished++;
  }

  void unsent(long operations) {
    unsent += operations;
  }

  void add(Tally other) {
    reads.add(other.reads);
    writes.add(other.writes);
    other.errors.forEach(this::failed);
    misses += other.misses;
    conflicts += other.conflicts;
    unfinished += other.unfinished;
    unsent += other.unsent;
    timeline.add(other.timeline);
  }

  /** Adds what went wrong elsewhere, and none of its operations. */
  void addErrors(Tally other) {
    other.errors.forEach(this::failed);
  }

  Histogram reads() {
    return reads;
  }

  Histogram writes() {
    return writes;
  }

  Histogram all() {
    var all = reads.copy();
    all.add(writes);
    return all;
  }

  /**
   * How these operations went on.
   *
   * @param lengthSeconds of the measurement
   * @param memoryMiB of the servers after each second; may be empty
   */
  Course course(int lengthSeconds, List<Double> memoryMiB) {
    var all = all();
    return new Course(
        timeline.seconds(lengthSeconds, memoryMiB),
        timeline.longestGapNanos(lengthSeconds) / 1e3,
        all.getTotalCount() == 0
            ? List.of()
            : Course.SHARES.stream()
                .map(share -> all.getValueAtPercentile(share * 100) / 1e3)
                .toList());
  }

  Map<String, Long> errors() {
    return errors;
  }

  long misses() {
    return misses;
  }

  long conflicts() {
    return conflicts;
  }

  long unfinishedCount() {
    return unfinished;
  }

  long unsentCount() {
    return unsent;
  }
}
