package dev.keelson.client;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs listeners and completes futures unless the application sets an executor. */
final class DefaultExecutor {
  private static final int THREADS = 8;
  private static final int MAX_THREADS = 256;
  private static final long IDLE_SECONDS = 10;
  private static final long CHECK_MILLIS = 50;

  private DefaultExecutor() {}

  /** Virtual threads came after Java 17, so they are looked up by name. */
  @SuppressWarnings("IllegalCatch") // a method handle declares no less
  static Executor create() {
    try {
      var method =
          MethodHandles.publicLookup()
              .findStatic(
                  Executors.class,
                  "newVirtualThreadPerTaskExecutor",
                  MethodType.methodType(ExecutorService.class));
      return (ExecutorService) method.invokeExact();
    } catch (NoSuchMethodException | UnsupportedOperationException e) {
      return pool();
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  /** Its idle threads exit, so it needs no shutdown. */
  static Executor pool() {
    return new GrowingPool();
  }

  /** Adds threads while all are blocked, so that a blocked task delays others only briefly. */
  private static final class GrowingPool implements Executor {
    private static final Executor SOON =
        CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private final AtomicBoolean checking = new AtomicBoolean();
    private final ThreadPoolExecutor pool;

    GrowingPool() {
      ClassLoader loader = Thread.currentThread().getContextClassLoader();
      pool =
          new ThreadPoolExecutor(
              THREADS,
              THREADS,
              IDLE_SECONDS,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(),
              task -> {
                var thread = new Thread(task, "keelson-java-callback");
                thread.setDaemon(true);
                thread.setContextClassLoader(loader);
                return thread;
              });
      pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
      pool.execute(task);
      checkIfQueued();
    }

    private void checkIfQueued() {
      if (!pool.getQueue().isEmpty() && checking.compareAndSet(false, true)) {
        SOON.execute(() -> check(-1));
      }
    }

    private void resize(int threads) {
      pool.setMaximumPoolSize(MAX_THREADS);
      pool.setCorePoolSize(Math.min(MAX_THREADS, threads));
    }

    private void check(long completedBefore) {
      long completed = pool.getCompletedTaskCount();
      if (pool.getQueue().isEmpty()) {
        resize(THREADS + pool.getActiveCount());
        checking.set(false);
        checkIfQueued();
        return;
      }
      if (completed == completedBefore) {
        resize(2 * pool.getCorePoolSize());
      }
      SOON.execute(() -> check(completed));
    }
  }
}
