package dev.keelson.clientbench;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Warms up by call count. The JIT compiler works by counts, so a fixed time would leave the slower
 * client less compiled.
 */
final class WarmUp {
  /** The system property with the number of operations. */
  static final String CALLS = "keelson.clientbench.warmup";

  private WarmUp() {}

  interface Step {
    void run() throws InterruptedException;
  }

  /** Repeats a step that counts as the given number of operations. */
  static void run(int threads, int operationsPerStep, Step step) throws InterruptedException {
    var left = new AtomicInteger(Integer.getInteger(CALLS, 0) / operationsPerStep);
    Callable<Boolean> caller =
        () -> {
          while (left.decrementAndGet() >= 0) {
            step.run();
          }
          return true;
        };
    try (var pool = Executors.newFixedThreadPool(threads)) {
      for (var result : pool.invokeAll(Collections.nCopies(threads, caller))) {
        result.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("the warm-up failed", e);
    }
  }
}
