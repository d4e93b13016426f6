package dev.keelson.client.recipe;

import java.util.random.RandomGenerator;

/**
 * Adapts the consumers of one queue object to those that they compete with. Every lost race costs a
 * Raft entry. Thread-safe.
 */
final class Contention {
  /** Each candidate uses three of the 128 operations that a transaction may have by default. */
  private static final int MAX_CANDIDATES = 40;

  private static final long MIN_PAUSE_NANOS = 2_000_000;
  private static final long USUAL_PAUSE_LIMIT_NANOS = 1_000_000_000;
  private static final long MAX_PAUSE_NANOS = 5_000_000_000L;
  private static final int PAUSE_LIMIT_IN_REQUESTS = 128;
  private static final long MEASUREMENT_EXPIRY_NANOS = 30_000_000_000L;

  private int allowedCandidates = MAX_CANDIDATES;
  private int candidates = 2;
  private long pauseNanos;
  private long pauseLimitNanos = USUAL_PAUSE_LIMIT_NANOS;
  private long measuredAtNanos;

  /** How many elements one request should offer to claim. */
  synchronized int candidates() {
    return Math.min(candidates, allowedCandidates);
  }

  /** Spreads out the consumers that compete for a few elements. */
  synchronized long randomPauseNanos(long nowNanos, RandomGenerator random) {
    if (nowNanos - measuredAtNanos > MEASUREMENT_EXPIRY_NANOS) {
      pauseNanos = Math.min(pauseNanos, USUAL_PAUSE_LIMIT_NANOS);
    }
    return pauseNanos < MIN_PAUSE_NANOS ? 0 : random.nextLong(pauseNanos);
  }

  /** Each consumer that wakes during a request loses, so slow requests need longer pauses. */
  synchronized void recordRequest(long startNanos, long endNanos) {
    measuredAtNanos = endNanos;
    long scaled = Math.min(PAUSE_LIMIT_IN_REQUESTS * (endNanos - startNanos), MAX_PAUSE_NANOS);
    pauseLimitNanos = Math.max(USUAL_PAUSE_LIMIT_NANOS, scaled);
    pauseNanos = Math.min(pauseNanos, pauseLimitNanos);
  }

  /** Records a claim, which others have beaten to this many candidates. */
  synchronized void won(int skipped) {
    candidates = Math.max(2 * skipped + 2, candidates - 1);
    pauseNanos /= 2;
  }

  /** One loss outweighs two wins, so the pause settles where a third of the requests lose. */
  synchronized void lost() {
    candidates = MAX_CANDIDATES;
    pauseNanos = Math.min(4 * Math.max(pauseNanos, MIN_PAUSE_NANOS), pauseLimitNanos);
  }

  /** The server has refused a request with this many candidates. */
  synchronized void refused(int count) {
    allowedCandidates = Math.max(1, count / 2);
  }
}
