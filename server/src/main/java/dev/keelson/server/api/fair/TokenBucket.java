package dev.keelson.server.api.fair;

/**
 * Holds one second's worth of tokens and can go into debt. Its only state is the time at which it
 * is full again. Not thread-safe.
 */
final class TokenBucket {
  static final long SECOND_NANOS = 1_000_000_000L;

  /** About three years; prevents an overflow. */
  private static final long MAX_DEBT_NANOS = 100_000_000 * SECOND_NANOS;

  private final long perSecond;
  private long fullAtNanos;

  TokenBucket(long perSecond, long nowNanos) {
    this.perSecond = perSecond;
    this.fullAtNanos = nowNanos;
  }

  /** The time until the bucket holds this many tokens. */
  long nanosUntil(long tokens, long nowNanos) {
    return Math.max(0, nanosUntilFull(tokens, nowNanos) - SECOND_NANOS);
  }

  void take(long tokens, long nowNanos) {
    fullAtNanos = nowNanos + nanosUntilFull(tokens, nowNanos);
  }

  /** Reduces the debt to one second's worth. */
  void forgive(long nowNanos) {
    fullAtNanos = nowNanos + Math.min(fullAtNanos - nowNanos, 2 * SECOND_NANOS);
  }

  /** A full bucket equals a new one. */
  boolean isFull(long nowNanos) {
    return fullAtNanos - nowNanos <= 0;
  }

  private long nanosUntilFull(long takenTokens, long nowNanos) {
    long nanos = (long) Math.min((double) takenTokens * SECOND_NANOS / perSecond, MAX_DEBT_NANOS);
    return Math.min(Math.max(0, fullAtNanos - nowNanos) + nanos, MAX_DEBT_NANOS);
  }
}
