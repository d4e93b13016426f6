package dev.keelson.server;

import dev.keelson.machine.work.ForwardingRound;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.machine.work.Workers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import org.awaitility.Awaitility;

/** Threads that die, or hang, in their next round once they are told to. */
public final class FaultyWorkers implements Workers {
  private final WorkerThreads threads = new WorkerThreads();
  private final List<Made> made = new CopyOnWriteArrayList<>();
  private final List<String> begun = new CopyOnWriteArrayList<>();
  private final Map<String, Fault> faults = new ConcurrentHashMap<>();

  private record Made(String name, Worker worker) {}

  /** What a round does before its work. */
  @FunctionalInterface
  private interface Fault {
    void strike();
  }

  @Override
  public Worker worker(String name) {
    return noted(name, threads.wrapping(FaultyRound::new).worker(name));
  }

  @Override
  public Worker worker(String name, ScheduledExecutorService loop) {
    return noted(name, threads.wrapping(FaultyRound::new).worker(name, loop));
  }

  private Worker noted(String name, Worker worker) {
    made.add(new Made(name, worker));
    return worker;
  }

  /** The names of those that have done a round. */
  List<String> begun() {
    return List.copyOf(begun);
  }

  /** From now on the rounds of this worker end so. */
  public void dies(String name, Error cause) {
    faults.put(
        name,
        () -> {
          throw cause;
        });
    wake(name);
  }

  /** Returns once the worker hangs; it goes on when the latch is counted down. */
  public void hangs(String name, CountDownLatch until) {
    var hanging = new CountDownLatch(1);
    faults.put(
        name,
        () -> {
          hanging.countDown();
          awaitUninterruptibly(until);
        });
    Awaitility.await()
        .until(
            () -> {
              wake(name);
              return hanging.getCount() == 0;
            });
    faults.remove(name);
  }

  private void wake(String name) {
    made.stream().filter(one -> one.name.equals(name)).forEach(one -> one.worker.wake());
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    boolean interrupted = false;
    while (latch.getCount() > 0) {
      try {
        latch.await();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private final class FaultyRound extends ForwardingRound {
    private final String name;
    private boolean ran;

    FaultyRound(String name, Round round) {
      super(round);
      this.name = name;
    }

    @Override
    public long run() {
      if (!ran) {
        ran = true;
        begun.add(name);
      }
      Optional.ofNullable(faults.get(name)).ifPresent(Fault::strike);
      return super.run();
    }
  }
}
