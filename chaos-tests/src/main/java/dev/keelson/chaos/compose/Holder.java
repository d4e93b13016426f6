package dev.keelson.chaos.compose;

import dev.keelson.chaos.compose.ActiveFaults.Active;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps faults in effect for a while. A signal, such as Ctrl-C, ends the wait, and delays the exit
 * of the process until the holder is closed, so that the command can heal its faults.
 */
final class Holder implements AutoCloseable {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ActiveFaults faults;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Semaphore closed = new Semaphore(0);
  private List<Container> known = List.of();

  Holder(ActiveFaults faults) {
    this.faults = faults;
    Runnable hook =
        () -> {
          stop();
          closed.acquireUninterruptibly();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(hook, "heal-before-exit"));
  }

  void stop() {
    stopped.countDown();
  }

  /** Waits, and restores the rules of containers that restart. False if it has been stopped. */
  boolean hold(Duration duration) {
    long end = System.nanoTime() + duration.toNanos();
    try {
      while (!stopped.await(Math.min(CHECK_NANOS, end - System.nanoTime()), TimeUnit.NANOSECONDS)) {
        if (end - System.nanoTime() <= 0) {
          return true;
        }
        List<Container> current = faults.project().containers();
        if (!current.equals(known)) {
          var _ = faults.refresh();
          known = current;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Holds faults, and then heals and returns those that are still active. */
  List<Active> holdAndHeal(List<Active> own, Duration duration) {
    List<Active> healed;
    try {
      var _ = hold(duration);
    } finally {
      healed = faults.heal(own::contains);
    }
    return healed;
  }

  @Override
  public void close() {
    closed.release();
  }
}
