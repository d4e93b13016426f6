package dev.keelson.bench;

import dev.keelson.bench.report.Course;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.IntCountsHistogram;

/** The answers of each second of a measurement. Not thread-safe. */
final class Timeline {
  /** Later seconds are not kept apart: those of a day would take too much memory. */
  static final int MOST_SECONDS = 600;

  private static final int SIGNIFICANT_DIGITS = 2;

  private final List<IntCountsHistogram> seconds = new ArrayList<>();
  private long answers;
  private long lastNanos;
  private long longestGapNanos;

  void answered(long latencyNanos, long afterNanos) {
    answers++;
    longestGapNanos = Math.max(longestGapNanos, afterNanos - lastNanos);
    lastNanos = afterNanos;
    long second = TimeUnit.NANOSECONDS.toSeconds(afterNanos);
    if (second < MOST_SECONDS) {
      second((int) second).recordValue(latencyNanos);
    }
  }

  private IntCountsHistogram second(int number) {
    while (seconds.size() <= number) {
      var histogram = new IntCountsHistogram(SIGNIFICANT_DIGITS);
      histogram.setAutoResize(true);
      seconds.add(histogram);
    }
    return seconds.get(number);
  }

  /** Adds the answers of another event loop, which fall into the gaps of this one. */
  void add(Timeline other) {
    if (other.answers == 0) {
      return;
    }
    longestGapNanos =
        answers == 0 ? other.longestGapNanos : Math.min(longestGapNanos, other.longestGapNanos);
    lastNanos = Math.max(lastNanos, other.lastNanos);
    answers += other.answers;
    for (int i = 0; i < other.seconds.size(); i++) {
      second(i).add(other.seconds.get(i));
    }
  }

  /** The longest time without an answer: exact for one event loop, at most this for several. */
  long longestGapNanos(int lengthSeconds) {
    return Math.max(longestGapNanos, TimeUnit.SECONDS.toNanos(lengthSeconds) - lastNanos);
  }

  List<Course.Second> seconds(int lengthSeconds, List<Double> memoryMiB) {
    var all = new ArrayList<Course.Second>();
    for (int i = 0; i < Math.min(lengthSeconds, MOST_SECONDS); i++) {
      var second = second(i);
      boolean silent = second.getTotalCount() == 0;
      all.add(
          new Course.Second(
              second.getTotalCount(),
              silent ? Double.NaN : second.getValueAtPercentile(50) / 1e3,
              silent ? Double.NaN : second.getValueAtPercentile(99) / 1e3,
              i < memoryMiB.size() ? memoryMiB.get(i) : Double.NaN));
    }
    return all;
  }
}
