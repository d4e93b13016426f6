package dev.keelson.machine.work;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;

/** Where workers come from. */
@FunctionalInterface
public interface Workers {
  /**
   * A worker that is not started yet.
   *
   * @param name of the work, as in the list of threads
   */
  Worker worker(String name);

  /**
   * A worker that exchanges most of its work with an event loop, and may share that loop's thread.
   *
   * @param loop has one thread
   */
  default Worker worker(String name, ScheduledExecutorService loop) {
    return worker(name);
  }

  /**
   * A worker whose rounds can block indefinitely, as on a network file system that is gone. Its
   * {@link Worker#close} returns after the timeout, and its thread does not keep the JVM alive.
   */
  default Worker abandonable(String name, Duration closeTimeout) {
    return worker(name);
  }

  /**
   * The same workers, each of whose rounds starts in a wrapper.
   *
   * @param wrapper is given the name of the worker and its round
   */
  default Workers wrapping(BiFunction<String, Round, Round> wrapper) {
    return new WrappingWorkers(this, wrapper);
  }
}
