package dev.keelson.client.controller;

import java.time.Duration;
import java.util.Optional;

/** Specifies when a {@link Reconciler} that has succeeded is called again for the same key. */
public final class Result {
  private static final Result DONE = new Result(Optional.empty());

  private final Optional<Duration> delay;

  private Result(Optional<Duration> delay) {
    this.delay = delay;
  }

  /** Reconciles the key again at the next change or resync. */
  public static Result done() {
    return DONE;
  }

  /**
   * Reconciles the key again after the delay, or at an earlier change or resync, whose result then
   * replaces this result. A delay that is not positive queues the key immediately.
   */
  public static Result againIn(Duration delay) {
    return new Result(Optional.of(delay.isNegative() ? Duration.ZERO : delay));
  }

  /** Returns the delay that was passed to {@link #againIn}, if any. */
  public Optional<Duration> delay() {
    return delay;
  }
}
