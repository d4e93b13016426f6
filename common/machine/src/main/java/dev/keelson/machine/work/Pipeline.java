package dev.keelson.machine.work;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks in order on a second thread, while their producer continues. No task runs after one
 * has failed. Without a thread, as at a task limit, the producer runs them. Used by one thread.
 */
public final class Pipeline implements AutoCloseable {
  private static final int MAX_PENDING = 8;

  private final ThreadPool thread;
  private final Queue<CompletableFuture<Void>> pending = new ArrayDeque<>();
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

  /** The thread starts with the first task. */
  public Pipeline(String threadName) {
    thread = ThreadPool.of(1, MAX_PENDING, Thread.ofPlatform().daemon().name(threadName).factory());
  }

  /** Adds a task, once few enough are pending. May throw the exception of an earlier one. */
  public void add(Runnable task) {
    if (pending.size() == MAX_PENDING) {
      join(pending.remove());
    }
    last = last.thenRunAsync(task, this::execute);
    pending.add(last);
  }

  private void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /** Waits for all tasks, and throws the exception of the one that has failed. */
  public void await() {
    join(last);
  }

  private static void join(CompletableFuture<Void> task) {
    try {
      task.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Waits for the pending tasks, whose resources the caller may then free. */
  @Override
  public void close() {
    last.exceptionally(unused -> null).join();
    thread.shutdown();
  }
}
