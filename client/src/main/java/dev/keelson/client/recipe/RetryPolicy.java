package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/** What follows a delivery that was not acknowledged. */
record RetryPolicy(Duration firstDelay, Duration maxDelay, int maxDeliveries) {
  static final RetryPolicy DEFAULT =
      new RetryPolicy(Duration.ZERO, Duration.ofMinutes(1), Integer.MAX_VALUE);

  /** The shortest lease of a server with default flags. */
  private static final Duration MIN_DELAY = Duration.ofSeconds(2);

  private static final Duration LONGEST_DELAY = Duration.ofDays(365);

  static Duration checkDelay(Duration delay) {
    if (requireNonNull(delay, "the delay is null").isNegative()
        || delay.compareTo(LONGEST_DELAY) > 0) {
      throw new IllegalArgumentException("retry delay must be between 0 and 365 days: " + delay);
    }
    return delay;
  }

  Duration delayAfter(int deliveries) {
    Duration delay = firstDelay;
    for (int i = 1; i < deliveries && delay.compareTo(maxDelay) < 0; i++) {
      delay = delay.isZero() ? MIN_DELAY : delay.multipliedBy(2);
    }
    return delay.compareTo(maxDelay) < 0 ? delay : maxDelay;
  }
}
