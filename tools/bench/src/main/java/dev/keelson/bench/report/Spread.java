package dev.keelson.bench.report;

import java.util.stream.DoubleStream;

/** The median and the range of repeated measurements; not numbers if there are none. */
public record Spread(double median, double min, double max) {
  /** Ignores values that are not numbers. */
  public static Spread of(DoubleStream values) {
    double[] sorted = values.filter(Double::isFinite).sorted().toArray();
    int count = sorted.length;
    return count == 0
        ? new Spread(Double.NaN, Double.NaN, Double.NaN)
        : new Spread(
            (sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[0], sorted[count - 1]);
  }
}
