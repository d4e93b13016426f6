package dev.keelson.server.api.call;

import dev.keelson.machine.time.Clock;

/**
 * Decides whether an event loop reads an uncached key itself. That saves a third of the CPU time,
 * and is allowed only while such reads are frequent and as fast as the page cache (ADR 35). Threads
 * may lose each other's updates, which only delays a decision.
 */
final class MissLatency {
  /** Each read earns this much credit, and pays its duration. */
  private static final long ALLOWANCE_NANOS = 100_000;

  private static final long MAX_CREDIT_NANOS = 500_000;
  private static final long MAX_DEBT_NANOS = 10_000_000;

  /** Older measurements say nothing about the disk. */
  private static final long VALID_NANOS = 50_000_000;

  /** Longer than a wait for a CPU. Fast reads after such a stall do not show that it is over. */
  private static final long STALL_NANOS = 20_000_000;

  private static final int BAN_PER_STALL = 100;
  private static final long MAX_BAN_NANOS = 60_000_000_000L;

  private final Clock clock;
  private volatile long bannedUntilNanos;
  private volatile long creditNanos = -MAX_DEBT_NANOS;
  private volatile long measuredNanos;

  MissLatency(Clock clock) {
    this.clock = clock;
    this.bannedUntilNanos = clock.nanoTime();
  }

  long now() {
    return clock.nanoTime();
  }

  boolean isLow(long now) {
    return creditNanos > 0 && now - bannedUntilNanos >= 0 && now - measuredNanos < VALID_NANOS;
  }

  /** Records a read that began at this time, and has just ended. */
  void record(long began) {
    long now = now();
    long credit = now - measuredNanos < VALID_NANOS ? creditNanos : -MAX_DEBT_NANOS;
    creditNanos =
        Math.clamp(credit + ALLOWANCE_NANOS - (now - began), -MAX_DEBT_NANOS, MAX_CREDIT_NANOS);
    measuredNanos = now;
    if (now - began > STALL_NANOS) {
      bannedUntilNanos =
          now
              + Math.max(
                  bannedUntilNanos - now, Math.min(BAN_PER_STALL * (now - began), MAX_BAN_NANOS));
    }
  }
}
