package dev.keelson.machine.testing;

import dev.keelson.machine.time.Clock;
import java.util.concurrent.atomic.AtomicLong;

/** Time that passes when the test says so. Thread-safe. */
public final class ManualClock implements Clock {
  private final AtomicLong nanos;

  /** Begins at 0. */
  public ManualClock() {
    this(0);
  }

  public ManualClock(long startNanos) {
    this.nanos = new AtomicLong(startNanos);
  }

  public void advance(long byNanos) {
    nanos.addAndGet(byNanos);
  }

  @Override
  public long nanoTime() {
    return nanos.get();
  }
}
