package dev.keelson.client;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;

/** Runs listeners and completes futures unless the application sets an executor. */
final class DefaultExecutor {
  private static final int THREADS = 8;
  private static final int MAX_THREADS = 256;
  private static final long IDLE_SECONDS = 10;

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

  /**
   * A fork-join pool adds a thread while one waits for a future, so listeners can call the client
   * without a deadlock. Its idle threads exit, so it needs no shutdown.
   */
  static Executor pool() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    ForkJoinPool.ForkJoinWorkerThreadFactory threads =
        pool -> {
          var thread = new ForkJoinWorkerThread(pool) {};
          thread.setName("keelson-java-callback");
          thread.setContextClassLoader(loader);
          return thread;
        };
    return new ForkJoinPool(
        THREADS,
        threads,
        null,
        true,
        0,
        MAX_THREADS,
        1,
        pool -> true,
        IDLE_SECONDS,
        TimeUnit.SECONDS);
  }
}
