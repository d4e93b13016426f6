package dev.keelson.client.recipe;

import dev.keelson.api.status.StatusCode;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.SpaceExceededException;
import dev.keelson.client.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Retries for changes that have the same effect when they are made twice. */
final class Retries {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private Retries() {}

  /** Whether a retry may succeed soon; an alarm lasts until an operator ends it. */
  static boolean mayHelp(KeelsonException failure) {
    boolean alarm =
        failure instanceof SpaceExceededException || failure.code() == StatusCode.DATA_LOSS;
    boolean passes =
        failure instanceof IndefiniteException
            || failure instanceof UnavailableException
            || failure instanceof OverloadedException;
    return passes && !alarm;
  }

  /**
   * Pauses before a retry, since some failures come at once. Returns early if the thread is
   * interrupted, and keeps the interrupt flag.
   */
  static void pause() {
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  /** Runs a task that does not block after the same pause. */
  static void later(Runnable retry) {
    CompletableFuture.delayedExecutor(PAUSE_NANOS, TimeUnit.NANOSECONDS, Runnable::run)
        .execute(retry);
  }
}
