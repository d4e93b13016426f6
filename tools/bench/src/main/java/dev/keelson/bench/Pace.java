package dev.keelson.bench;

/**
 * Schedules operations. The caller passes the time. Not thread-safe. Latency is counted from the
 * intended time, so that a server that stalls is also charged for the requests that could not be
 * sent meanwhile (coordinated omission).
 */
sealed interface Pace {
  /** Whether an operation is due. */
  boolean due(long nowNanos);

  /** Takes the next due operation and returns its intended time. */
  long take(long nowNanos);

  /** When the next operation is due. */
  long nextNanos(long nowNanos);

  /** The number of operations that were due before that time and were not taken. */
  long unsent(long untilNanos);

  /** Sends whenever a client is free: the intended time is always now. */
  static Pace unlimited() {
    return new Unlimited();
  }

  static Pace rate(long startNanos, double perSecond) {
    return new Rate(startNanos, perSecond);
  }

  /** See {@link #unlimited()}. */
  record Unlimited() implements Pace {
    @Override
    public boolean due(long nowNanos) {
      return true;
    }

    @Override
    public long take(long nowNanos) {
      return nowNanos;
    }

    @Override
    public long nextNanos(long nowNanos) {
      return nowNanos;
    }

    @Override
    public long unsent(long untilNanos) {
      return 0;
    }
  }

  /**
   * An even rate. At more than one operation for each quantum, all operations of a quantum are due
   * at its end: waking up for each would cost more than sending it.
   */
  final class Rate implements Pace {
    static final long QUANTUM_NANOS = 200_000;

    private final long startNanos;
    private final double intervalNanos;
    private long taken;

    Rate(long startNanos, double perSecond) {
      this.startNanos = startNanos;
      this.intervalNanos = 1e9 / perSecond;
    }

    @Override
    public boolean due(long nowNanos) {
      return intended(taken) - nowNanos <= 0;
    }

    @Override
    public long take(long nowNanos) {
      return intended(taken++);
    }

    @Override
    public long nextNanos(long nowNanos) {
      return intended(taken);
    }

    @Override
    public long unsent(long untilNanos) {
      long until = (long) Math.ceil((untilNanos - startNanos) / intervalNanos);
      return Math.max(0, until - taken);
    }

    private long intended(long operation) {
      double after = operation * intervalNanos;
      if (intervalNanos < QUANTUM_NANOS) {
        after = Math.ceil(after / QUANTUM_NANOS) * QUANTUM_NANOS;
      }
      return startNanos + (long) after;
    }
  }
}
