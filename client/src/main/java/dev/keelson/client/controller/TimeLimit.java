package dev.keelson.client.controller;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Interrupts the thread that has created it, unless it is stopped in time. Thread-safe. */
final class TimeLimit {
  private final Thread thread = Thread.currentThread();
  private final CompletableFuture<Boolean> timer = new CompletableFuture<>();
  private boolean stopped;
  private boolean exceeded;

  TimeLimit(Optional<Duration> limit) {
    if (limit.isPresent()) {
      var unused =
          timer
              .completeOnTimeout(true, WorkQueue.nanos(limit.get()), TimeUnit.NANOSECONDS)
              .thenRun(this::expire);
    }
  }

  private synchronized void expire() {
    if (!stopped) {
      exceeded = true;
      thread.interrupt();
    }
  }

  /**
   * Returns whether the limit was exceeded. Clears the interrupt, which is not for the next key.
   */
  synchronized boolean stop() {
    stopped = true;
    timer.complete(false);
    if (exceeded) {
      boolean unused = Thread.interrupted();
    }
    return exceeded;
  }
}
