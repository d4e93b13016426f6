package dev.keelson.machine.work;

import java.util.concurrent.ScheduledExecutorService;

/** A thread for each worker, but for those that can share an event loop. */
public final class WorkerThreads implements Workers {
  @Override
  public Worker worker(String name) {
    return new WorkerThread(name);
  }

  @Override
  public Worker worker(String name, ScheduledExecutorService loop) {
    return new EventLoopWorker(loop);
  }
}
