package dev.keelson.server.api.fair;

/**
 * How much a member proposes at once (ADR 17). Everything in the Raft log delays the next write, so
 * the window grows only while latency stays near its value at the minimum size. Not thread-safe.
 */
final class WriteWindow {
  /** About 350 small puts. */
  static final long MIN = 3 << 19;

  /** About 3,800 small puts, which is below the apply backlog at which writes are rejected. */
  static final long MAX = 16 << 20;

  // The accepted latency, relative to that at the minimum size.
  private static final double SHARED_SLOWDOWN = 1.5;
  private static final double EXCLUSIVE_SLOWDOWN = 4;

  // The growth in one round. One fast round must not delay the other clients much.
  private static final double SHARED_GROWTH = 1.25;
  private static final double EXCLUSIVE_GROWTH = 2;

  // After this many rounds, one round at the minimum size measures the base latency again. A value
  // from a slow period, such as the warm-up, would otherwise keep the window large.
  private static final int SHARED_PROBE_ROUNDS = 8;
  private static final int EXCLUSIVE_PROBE_ROUNDS = 64;

  /** Limits what one pause during a probe adds to the base latency. */
  private static final double MAX_BASE_GROWTH = 1.5;

  private long size = MIN;
  private double baseNanos = Double.MAX_VALUE;
  private int rounds;
  private boolean probing;

  // The last round that was not a probe. The window continues from there.
  private long lastSize;
  private double lastNanos;

  // A round ends when writes of one window's cost, all sent during the round, have completed.
  private int round;
  private long roundCost;
  private long roundNanos;
  private int roundWrites;

  long size() {
    return size;
  }

  /** Identifies the round in which a write is sent. */
  int round() {
    return round;
  }

  /**
   * Records the latency of a write.
   *
   * @param shared whether several clients or prefixes have been writing
   */
  void completed(int sentInRound, long cost, long nanos, boolean shared) {
    if (sentInRound != round) {
      return;
    }
    roundCost += cost;
    roundNanos += nanos;
    roundWrites++;
    if (roundCost >= size) {
      resize(Math.max(1, (double) roundNanos / roundWrites), shared);
      round++;
      roundCost = 0;
      roundNanos = 0;
      roundWrites = 0;
    }
  }

  private void resize(double meanNanos, boolean shared) {
    // A larger window is never faster, so every round can lower the base latency.
    baseNanos = Math.min(meanNanos, size == MIN ? baseNanos * MAX_BASE_GROWTH : baseNanos);
    rounds = size == MIN ? 0 : rounds + 1;
    if (!probing) {
      lastSize = size;
      lastNanos = meanNanos;
    }
    probing = rounds >= (shared ? SHARED_PROBE_ROUNDS : EXCLUSIVE_PROBE_ROUNDS);
    double accepted = baseNanos * (shared ? SHARED_SLOWDOWN : EXCLUSIVE_SLOWDOWN);
    double factor = Math.min(accepted / lastNanos, shared ? SHARED_GROWTH : EXCLUSIVE_GROWTH);
    size = probing ? MIN : Math.clamp((long) (lastSize * factor), MIN, MAX);
  }
}
