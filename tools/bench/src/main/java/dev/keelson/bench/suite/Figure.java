package dev.keelson.bench.suite;

import java.util.Locale;

/** A figure that every load has, in the order of the tables. */
enum Figure {
  OPS("ops/s", "%,.0f"),
  P50("p50 ms", "%,.2f"),
  P99("p99 ms", "%,.2f"),
  CPU("CPU µs/op", "%,.1f"),
  LOOPS("loops/op", "%,.3f"),
  MEMORY("memory MiB", "%,.0f");

  private final String title;
  private final String format;

  Figure(String title, String format) {
    this.title = title;
    this.format = format;
  }

  String title() {
    return title;
  }

  double of(Result.Trial trial) {
    var measured = trial.measured();
    return switch (this) {
      case OPS -> measured.opsPerSecond();
      case P50 -> measured.p50Micros() / 1e3;
      case P99 -> measured.p99Micros() / 1e3;
      case CPU -> measured.cpuMicros();
      case LOOPS -> measured.cpuMicros() / trial.loopMicros();
      case MEMORY -> measured.memoryMiB();
    };
  }

  /** The value for people; a dash if there is none. */
  String text(double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, format, value) : "–";
  }
}
