package dev.keelson.server.api.call;

import dev.keelson.server.api.fair.Flow;
import java.util.concurrent.Executor;

/** The thread of a connection: an event loop, or its model in the simulator. Thread-safe. */
public interface CallExecutor extends Executor {
  /** May run the task immediately if the caller is on this thread. */
  @Override
  void execute(Runnable task);

  /** Runs a task later, unless the port is closed by then. */
  void schedule(long millis, Runnable task);

  /**
   * Runs a task that sends a part of a large response. The thread reads its sockets after each, so
   * a small request waits for only one part.
   */
  void executeInTurn(Runnable task);

  /** Runs a point read on a view that is opened after this call. */
  void read(ViewRead read);

  /** See {@link Flow.Source#afterResponses}. */
  default void afterResponses(Runnable task) {
    execute(task);
  }

  /** See {@link Flow.Source#afterReading}. */
  default void afterReading(Runnable task) {
    schedule(0, task);
  }
}
