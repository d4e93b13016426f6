package dev.keelson.client.recipe;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Adapts the consumers of one queue object to those that they compete with. Every lost race costs a
 * Raft entry. Thread-safe.
 */
final class Contention {
  /** Each candidate uses three of the 128 operations that a transaction may have by default. */
  private static final int MAX_CANDIDATES = 40;

  private static final long MIN_PAUSE_NANOS = 2_000_000;
  private static final long MAX_PAUSE_NANOS = 1_000_000_000;

  private int allowedCandidates = MAX_CANDIDATES;
  private int candidates = 2;
  private long pauseNanos;

  /** How many elements one request should offer to claim. */
  synchronized int candidates() {
    return Math.min(candidates, allowedCandidates);
  }

  /** Spreads out the consumers that compete for a few elements. */
  synchronized long randomPauseNanos() {
    return pauseNanos < MIN_PAUSE_NANOS ? 0 : ThreadLocalRandom.current().nextLong(pauseNanos);
  }

  /** Records a claim, which others have beaten to this many candidates. */
  synchronized void won(int skipped) {
    candidates = Math.max(2 * skipped + 2, candidates - 1);
    pauseNanos /= 2;
  }

  /** One loss outweighs two wins, so the pause settles where a third of the requests lose. */
  synchronized void lost() {
    candidates = MAX_CANDIDATES;
    pauseNanos = Math.min(4 * Math.max(pauseNanos, MIN_PAUSE_NANOS), MAX_PAUSE_NANOS);
  }

  /** The server has refused a request with this many candidates. */
  synchronized void refused(int count) {
    allowedCandidates = Math.max(1, count / 2);
  }
}
