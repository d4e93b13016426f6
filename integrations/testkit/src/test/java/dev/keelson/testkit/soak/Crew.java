package dev.keelson.testkit.soak;

import static org.awaitility.Awaitility.await;

import dev.keelson.client.IndefiniteException;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.UnavailableException;
import dev.keelson.testkit.soak.Load.Step;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** The threads that repeat the steps of all loads until {@link #stop}. */
final class Crew {
  private static final Duration STUCK = Duration.ofMinutes(2);
  private static final long MOST_REST_NANOS = Duration.ofMillis(40).toNanos();

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Worker> workers;
  private final Health health;
  private volatile boolean over;

  Crew(List<? extends Load> loads, Health health) {
    this.health = health;
    this.workers =
        loads.stream()
            .flatMap(load -> load.steps().stream().map(step -> new Worker(load, step)))
            .toList();
    workers.forEach(threads::execute);
  }

  /** Every thread must make progress once the faults are over. */
  void awaitProgress() {
    List<Long> before = workers.stream().map(worker -> worker.done.get()).toList();
    await("each worker goes on")
        .atMost(STUCK)
        .until(
            () -> {
              for (int i = 0; i < before.size(); i++) {
                if (workers.get(i).done.get() < before.get(i) + 2) {
                  return workers.get(i).toString();
                }
              }
              return "";
            },
            String::isEmpty);
  }

  void stop() {
    over = true;
    threads.close();
  }

  /** Repeats one step of a load. */
  private final class Worker implements Runnable {
    private final Load load;
    private final Step step;
    private final AtomicLong done = new AtomicLong();
    private volatile String last = "nothing has failed";

    Worker(Load load, Step step) {
      this.load = load;
      this.step = step;
    }

    @Override
    public void run() {
      while (!over) {
        try {
          step.once();
          done.incrementAndGet();
        } catch (UnavailableException
            | IndefiniteException
            | OverloadedException
            | OwnershipLostException
            | NotFoundException e) {
          last = e.toString(); // as documented: no majority, or the lease is gone
        } catch (InterruptedException | RuntimeException | Error e) {
          health.fault(load + ": " + e);
          last = e.toString();
        }
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MOST_REST_NANOS));
      }
    }

    @Override
    public String toString() {
      return load + " after " + done + " steps, at last: " + last;
    }
  }
}
