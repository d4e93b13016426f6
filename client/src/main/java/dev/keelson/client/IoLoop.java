package dev.keelson.client;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * The client's only thread: sockets, timers, and the state of watches and leases, which is confined
 * to it. Code of users never runs on it.
 */
final class IoLoop implements Executor, AutoCloseable {
  private final Transport transport;
  private final ScheduledExecutorService loop;

  IoLoop(Transport transport) {
    this.transport = transport;
    this.loop = transport.loop();
  }

  /** Whether the caller is on the loop, which must not wait for itself. */
  boolean isCurrent() {
    return transport.isLoop();
  }

  /** Runs the task on the loop: at once if the caller is on it. Ignored after the loop's end. */
  @Override
  public void execute(Runnable task) {
    if (isCurrent()) {
      task.run();
    } else {
      later(task);
    }
  }

  /** Runs the task on the loop after the present one. */
  void later(Runnable task) {
    // If the client is closed, nothing waits for the task any more.
    offer(task);
  }

  /** Like {@link #later}, but returns false if the loop has stopped. */
  boolean offer(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  Timer after(Duration delay, Runnable task) {
    try {
      ScheduledFuture<?> scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException e) {
      return () -> {};
    }
  }

  long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void close() {
    transport.close();
  }

  /** A scheduled task that can be cancelled. */
  interface Timer {
    void cancel();
  }
}
