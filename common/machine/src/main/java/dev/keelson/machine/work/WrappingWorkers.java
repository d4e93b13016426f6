package dev.keelson.machine.work;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;

/** Workers each of whose rounds starts in a wrapper. */
record WrappingWorkers(Workers workers, BiFunction<String, Round, Round> wrapper)
    implements Workers {
  @Override
  public Worker worker(String name) {
    return wrapped(name, workers.worker(name));
  }

  @Override
  public Worker worker(String name, ScheduledExecutorService loop) {
    return wrapped(name, workers.worker(name, loop));
  }

  @Override
  public Worker abandonable(String name, Duration closeTimeout) {
    return wrapped(name, workers.abandonable(name, closeTimeout));
  }

  private Worker wrapped(String name, Worker worker) {
    return new WrappingWorker(worker, round -> wrapper.apply(name, round));
  }
}
