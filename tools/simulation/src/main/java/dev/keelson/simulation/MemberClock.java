package dev.keelson.simulation;

import dev.keelson.machine.time.Clock;

/** A member's monotonic clock: starts at any value, and runs a little fast or slow. */
final class MemberClock implements Clock {
  private final Timeline timeline;
  private final long startedAt;
  private final long origin;
  private final double rate;

  MemberClock(Timeline timeline, long origin, double rate) {
    this.timeline = timeline;
    this.startedAt = timeline.now();
    this.origin = origin;
    this.rate = rate;
  }

  @Override
  public long nanoTime() {
    return origin + (long) ((timeline.now() - startedAt) * rate);
  }

  /** How long this span of the member's clock takes on the simulation's timeline. */
  long globalNanos(long ownNanos) {
    return (long) Math.ceil(ownNanos / rate);
  }
}
