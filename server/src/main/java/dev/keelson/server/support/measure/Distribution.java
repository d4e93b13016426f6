package dev.keelson.server.support.measure;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;

/**
 * A histogram with fixed ranges. Recording allocates nothing. Thread-safe; a read may miss values
 * that are being recorded.
 */
public final class Distribution {
  private static final double NANOS_PER_SECOND = 1e9;

  private final long[] bounds;
  private final double unit;

  /** A count for each range, one for all beyond the last bound, and the sum of the values. */
  private final AtomicLongArray counts;

  private Distribution(long[] bounds, double unit) {
    this.bounds = bounds;
    this.unit = unit;
    this.counts = new AtomicLongArray(bounds.length + 2);
  }

  /**
   * For durations, recorded in nanoseconds and reported in seconds: bounds at {@code first *
   * factor^i}.
   */
  public static Distribution ofSeconds(double first, double factor, int count) {
    long[] bounds = new long[count];
    double bound = first * NANOS_PER_SECOND;
    for (int i = 0; i < count; i++, bound *= factor) {
      bounds[i] = Math.round(bound);
    }
    return new Distribution(bounds, NANOS_PER_SECOND);
  }

  /** For durations, recorded in nanoseconds: bounds at these seconds, ascending. */
  public static Distribution ofSeconds(List<Double> seconds) {
    return new Distribution(
        seconds.stream().mapToLong(bound -> Math.round(bound * NANOS_PER_SECOND)).toArray(),
        NANOS_PER_SECOND);
  }

  /** For counts: bounds at 1, 2, 4, ... */
  public static Distribution ofCounts(int bounds) {
    return new Distribution(LongStream.range(0, bounds).map(i -> 1L << i).toArray(), 1);
  }

  public void record(long value) {
    int range = 0;
    while (range < bounds.length && value > bounds[range]) {
      range++;
    }
    counts.getAndIncrement(range);
    counts.getAndAdd(bounds.length + 1, value);
  }

  /** The upper bounds of the ranges, inclusive, in the reported unit. */
  public double[] upperBounds() {
    return LongStream.of(bounds).mapToDouble(bound -> bound / unit).toArray();
  }

  /** The number of values in each range; the last is for all beyond the last bound. */
  public long[] counts() {
    return LongStream.rangeClosed(0, bounds.length).map(i -> counts.get((int) i)).toArray();
  }

  /** The sum of all values, in the reported unit. */
  public double sum() {
    return counts.get(bounds.length + 1) / unit;
  }
}
