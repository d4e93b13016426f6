package dev.keelson.bench.suite;

import dev.keelson.bench.report.Course;
import java.time.Instant;

/**
 * What one run of a load has found.
 *
 * @param cpuMicros of all members for one operation; not a number if they were not measured
 * @param memoryMiB of all members at the end; not a number if they were not measured
 * @param othersShare part of the machine's CPU time that other programs took, 0 to 1
 * @param startedAt the end of the warm-up
 * @param json all of it, as the load generator reports it
 */
public record Measurement(
    double opsPerSecond,
    double p50Micros,
    double p99Micros,
    double p999Micros,
    double cpuMicros,
    double memoryMiB,
    double othersShare,
    long errors,
    Instant startedAt,
    Course course,
    String json) {}
