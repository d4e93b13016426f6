package dev.keelson.machine.work;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** A thread for each worker, but for those that can share an event loop. */
public final class WorkerThreads implements Workers {
  @Override
  public Worker worker(String name) {
    return new WorkerThread(name);
  }

  @Override
  public Worker abandonable(String name, Duration closeTimeout) {
    return new WorkerThread(name, closeTimeout);
  }

  @Override
  public Worker worker(String name, ScheduledExecutorService loop) {
    return new EventLoopWorker(loop);
  }
}
