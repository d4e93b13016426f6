package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.CtlException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Paces the attempts of one operation, and limits them to a time. */
final class Retries {
  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long LONGEST_PAUSE_MILLIS = 1_000;

  private final Duration limit;
  private long deadlineNanos;
  private long pauseMillis;

  Retries(Duration limit) {
    this.limit = limit;
  }

  /** The operation has made progress, so the time starts again at its next failure. */
  void reset() {
    pauseMillis = 0;
  }

  /** Pauses after a failure, and returns whether another attempt is allowed. */
  boolean pause() throws CtlException {
    if (pauseMillis == 0) {
      deadlineNanos = System.nanoTime() + limit.toNanos();
    }
    if (System.nanoTime() - deadlineNanos >= 0) {
      return false;
    }
    pauseMillis = Math.clamp(2 * pauseMillis, FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS);
    try {
      TimeUnit.MILLISECONDS.sleep(pauseMillis);
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
    return true;
  }

  /** Pauses after a failure, or gives up with its reason. */
  void after(String reason) throws CtlException {
    if (!pause()) {
      throw CtlException.failed(
          "the cluster was unavailable for %d s: %s".formatted(limit.toSeconds(), reason));
    }
  }
}
