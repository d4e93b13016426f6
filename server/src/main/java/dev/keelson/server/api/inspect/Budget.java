package dev.keelson.server.api.inspect;

import dev.keelson.machine.time.Clock;

/** The time and the bytes that one call may use. Confined to the call's thread. */
public final class Budget {
  private static final long NANOS = 50_000_000;
  private static final long BYTES = 16 << 20;

  private final Clock clock;
  private final long deadline;
  private long bytesLeft;

  /** Starts a budget of 50 ms and 16 MiB. */
  public Budget(Clock clock) {
    this(clock, NANOS, BYTES);
  }

  Budget(Clock clock, long nanos, long bytes) {
    this.clock = clock;
    this.deadline = clock.nanoTime() + nanos;
    this.bytesLeft = bytes;
  }

  /** Counts bytes that were read. */
  public void spend(long bytes) {
    bytesLeft -= bytes;
  }

  /** Whether the call must stop. Ask after a step, not before, so that every call advances. */
  public boolean isSpent() {
    return bytesLeft <= 0 || clock.nanoTime() - deadline >= 0;
  }
}
