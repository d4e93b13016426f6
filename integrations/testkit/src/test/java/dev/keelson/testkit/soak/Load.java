package dev.keelson.testkit.soak;

import dev.keelson.client.KeelsonException;
import java.util.List;

/** One use of the store, with a check of its results. */
interface Load extends AutoCloseable {
  /** Each step is repeated by a thread of its own. */
  List<Step> steps();

  /** Checks the results, once all threads have stopped and the cluster has recovered. */
  void judge(Past past);

  @Override
  default void close() {}

  /** One operation; it may fail in the documented ways while members are down. */
  @FunctionalInterface
  interface Step {
    void once() throws KeelsonException, InterruptedException;
  }
}
