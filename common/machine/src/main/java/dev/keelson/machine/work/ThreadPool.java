package dev.keelson.machine.work;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A pool that rejects a task if it has no thread and cannot start one, as at a task limit. The next
 * task tries again. A member starts all its threads through this class.
 */
public class ThreadPool extends ThreadPoolExecutor {
  public ThreadPool(
      int coreThreads,
      int maxThreads,
      Duration idle,
      BlockingQueue<Runnable> queue,
      ThreadFactory factory) {
    super(coreThreads, maxThreads, idle.toNanos(), TimeUnit.NANOSECONDS, queue, factory);
  }

  /** A pool whose threads start on first use, and then stay. */
  public static ThreadPool of(int threads, int maxQueued, ThreadFactory factory) {
    return new ThreadPool(
        threads, threads, Duration.ZERO, new ArrayBlockingQueue<>(maxQueued), factory);
  }

  /** Starts a thread, or throws {@link RejectedExecutionException}. */
  public static void start(Thread thread) {
    try {
      thread.start();
    } catch (OutOfMemoryError e) {
      throw rejection(e);
    }
  }

  /** Starts a daemon thread, or throws {@link RejectedExecutionException}. */
  public static void startDaemon(String name, Runnable task) {
    start(Thread.ofPlatform().daemon().name(name).unstarted(task));
  }

  @Override
  public void execute(Runnable task) {
    try {
      super.execute(task);
    } catch (OutOfMemoryError e) {
      // A pool without core threads queues the task first, and another caller may start its thread.
      if ((getCorePoolSize() == 0 && getQueue().remainingCapacity() > 0)
          ? remove(task)
          : (getPoolSize() == 0 || !getQueue().offer(task))) {
        throw rejection(e);
      }
    }
  }

  private static RejectedExecutionException rejection(OutOfMemoryError cause) {
    return new RejectedExecutionException(
        "failed to start a thread: check the limit of tasks (TasksMax, pids.max, ulimit -u)",
        cause);
  }
}
