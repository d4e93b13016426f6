package dev.keelson.server.replication.replica;

import dev.keelson.machine.time.Clock;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The median time from an append to its durability, including the wait for the writer. It times one
 * append at a time. The replica thread appends, the WAL's thread reports, and any thread reads.
 */
final class WalLatency {
  private static final int SAMPLES = 9;

  private final AtomicLongArray samples = new AtomicLongArray(SAMPLES);
  private final Clock clock;
  private volatile long timedSequence;
  private long beganNanos;
  private int next;

  WalLatency(Clock clock) {
    this.clock = clock;
  }

  void appended(long sequence) {
    if (timedSequence == 0) {
      beganNanos = clock.nanoTime();
      timedSequence = sequence;
    }
  }

  void persisted(long sequence) {
    long timed = timedSequence;
    if (timed != 0 && sequence >= timed) {
      samples.set(next, clock.nanoTime() - beganNanos);
      next = (next + 1) % SAMPLES;
      timedSequence = 0;
    }
  }

  long medianNanos() {
    var sorted = new long[SAMPLES];
    Arrays.setAll(sorted, samples::get);
    Arrays.sort(sorted);
    return sorted[SAMPLES / 2];
  }
}
