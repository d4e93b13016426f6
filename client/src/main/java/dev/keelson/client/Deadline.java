package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/** The end of a wait, on the monotonic clock. Instances are immutable. */
public final class Deadline {
  /** Longer than any program runs. */
  private static final Duration LONGEST = Duration.ofDays(36_500);

  private final long nanos;

  private Deadline(long nanos) {
    this.nanos = nanos;
  }

  /** Returns the deadline that is the given time from now. A negative time counts as zero. */
  public static Deadline in(Duration limit) {
    Duration bounded =
        requireNonNull(limit, "the timeout is null").compareTo(LONGEST) > 0 ? LONGEST : limit;
    return new Deadline(System.nanoTime() + (bounded.isNegative() ? 0 : bounded.toNanos()));
  }

  /** Returns a deadline for a wait without a timeout. */
  public static Deadline never() {
    return in(LONGEST);
  }

  /** Returns the remaining time, or zero. */
  public Duration left() {
    return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
  }

  /** Returns whether the deadline has passed. */
  public boolean isOver() {
    return left().isZero();
  }
}
