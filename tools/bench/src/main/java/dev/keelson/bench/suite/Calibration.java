package dev.keelson.bench.suite;

/**
 * A fixed calculation. CPU times in units of it can be compared between machines of different
 * speed, and between hours of one whose neighbours are busy.
 */
final class Calibration {
  private static final int STEPS = 50_000;
  private static final long LENGTH_NANOS = 100_000_000;

  private final long[] table = new long[1 << 14];
  private long state = 1;

  /** The fastest of many runs, in microseconds: the others were held up. */
  double micros() {
    long fastest = Long.MAX_VALUE;
    long first = System.nanoTime();
    for (long began = first; began - first < LENGTH_NANOS; began = System.nanoTime()) {
      calculate();
      fastest = Math.min(fastest, System.nanoTime() - began);
    }
    return fastest / 1e3;
  }

  /** Until its code is compiled. */
  void warmUp() {
    for (int i = 0; i < 10; i++) {
      micros();
    }
  }

  /** Arithmetic, and memory within the processor's second cache. */
  private void calculate() {
    long x = state;
    for (int i = 0; i < STEPS; i++) {
      x ^= x << 13;
      x ^= x >>> 7;
      x ^= x << 17;
      int place = (int) x & (table.length - 1);
      table[place] += x;
      x += table[place ^ 1] & 1;
    }
    state = x | 1;
  }
}
