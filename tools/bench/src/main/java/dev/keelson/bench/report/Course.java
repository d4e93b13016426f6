package dev.keelson.bench.report;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How a measurement went on.
 *
 * @param seconds each in turn, but not those after ten minutes
 * @param longestGapMicros the longest time without an answer
 * @param latencyMicros that each of the {@link #SHARES} did not exceed; empty without an answer
 */
public record Course(List<Second> seconds, double longestGapMicros, List<Double> latencyMicros) {

  /** Of all operations, eight steps for each further nine: from 0 over 0.9 to 0.9999. */
  public static final List<Double> SHARES =
      IntStream.rangeClosed(0, 32).mapToObj(step -> 1 - Math.pow(10, -step / 8.0)).toList();

  /**
   * One second; without an answer it has no latency.
   *
   * @param memoryMiB of all servers at its end; not a number if they are not measured
   */
  public record Second(long answers, double p50Micros, double p99Micros, double memoryMiB) {}

  public Course {
    seconds = List.copyOf(seconds);
    latencyMicros = List.copyOf(latencyMicros);
  }
}
