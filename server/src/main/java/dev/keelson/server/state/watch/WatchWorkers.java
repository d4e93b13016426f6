package dev.keelson.server.state.watch;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.support.ReadWorkers;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;

/**
 * The hub with its workers: "keelson-watch" owns it, "keelson-watch-history" scans history for
 * lagging watchers, and "keelson-previous-N" read previous values.
 */
public final class WatchWorkers implements AutoCloseable {
  /** Reported as the worker if a read has failed, and has ended only its streams. */
  public static final String FAILED_READ = "watch-read";

  private static final String OWNER = "keelson-watch";
  private static final String READER = "keelson-watch-history";
  private static final String PREVIOUS = "keelson-previous-";

  /** Holds one scan at most, and the failures of the hub's own reads. */
  private final ConcurrentLinkedQueue<Runnable> scans = new ConcurrentLinkedQueue<>();

  private final BiConsumer<String, Throwable> failed;
  private final WatchHub hub;
  private final Worker owner;
  private final Worker reader;
  private final ReadWorkers reads;

  /**
   * Starts the workers.
   *
   * @param seed of all random numbers
   * @param progressMillis between progress notifications to idle watchers (W27)
   * @param failed is called with the worker's name and the cause if one fails
   */
  public WatchWorkers(
      WatchHistory history,
      WatchLimits limits,
      Clock clock,
      long seed,
      long progressMillis,
      BiConsumer<String, Throwable> failed,
      Workers workers) {
    this.failed = failed;
    this.owner = workers.worker(OWNER);
    this.reader = workers.worker(READER);
    this.reads = new ReadWorkers(workers, PREVIOUS, cause -> failed.accept(READER, cause));
    this.hub =
        new WatchHub(
            history,
            limits,
            read -> scan(reporting(read)),
            read -> readPrevious(reporting(read)),
            owner::wake,
            clock,
            seed,
            progressMillis * 1_000_000);
    owner.start(new Turns());
    reader.start(new Scans());
  }

  private void readPrevious(Runnable read) {
    try {
      reads.execute(read);
    } catch (RejectedExecutionException e) { // no thread can start now
      scan(read);
    }
  }

  public WatchHub hub() {
    return hub;
  }

  /** A failed read ends only its streams, and the worker continues. */
  private Runnable reporting(Runnable read) {
    return () -> {
      try {
        read.run();
      } catch (RuntimeException e) {
        failed.accept(FAILED_READ, e);
      }
    };
  }

  private void scan(Runnable scan) {
    scans.add(scan);
    reader.wake();
  }

  private final class Turns implements Round {
    @Override
    public long run() {
      return hub.turn() ? 0 : hub.nanosUntilDue();
    }

    @Override
    public boolean hasWork() {
      return hub.hasWork();
    }

    @Override
    public void failed(Throwable cause) {
      failed.accept(OWNER, cause);
    }
  }

  private final class Scans implements Round {
    @Override
    public long run() {
      for (var scan = scans.poll(); scan != null; scan = scans.poll()) {
        scan.run();
      }
      return WHEN_WOKEN;
    }

    @Override
    public boolean hasWork() {
      return !scans.isEmpty();
    }

    @Override
    public void failed(Throwable cause) {
      failed.accept(READER, cause);
    }
  }

  /** Ends the workers; waiting changes are not delivered. */
  @Override
  public void close() {
    owner.close();
    reader.close();
    reads.close();
  }
}
