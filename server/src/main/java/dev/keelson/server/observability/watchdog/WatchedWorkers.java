package dev.keelson.server.observability.watchdog;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.maintenance.usage.SpaceScan;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;

/** Workers that a {@link Watchdog} can look at. Thread-safe. */
public final class WatchedWorkers implements Workers {
  /**
   * Without these a member serves no client; all others work in the background, and may take long.
   */
  private static final Set<String> CORE =
      Set.of("keelson-replica", "keelson-wal", "keelson-apply", "keelson-lease", "keelson-watch");

  private final Workers workers;
  private final List<Watched> watched = new CopyOnWriteArrayList<>();

  public WatchedWorkers(Workers workers) {
    this.workers = workers;
  }

  @Override
  public Worker worker(String name) {
    // A member can serve without the usage scan.
    return (name.equals(SpaceScan.WORKER) ? workers : workers.wrapping(this::watch)).worker(name);
  }

  @Override
  public Worker worker(String name, ScheduledExecutorService loop) {
    return workers.wrapping(this::watch).worker(name, loop);
  }

  /** Unwatched, because one round may last as long as a whole backup. */
  @Override
  public Worker abandonable(String name, Duration closeTimeout) {
    return workers.abandonable(name, closeTimeout);
  }

  /** The workers that have been started and have not ended. */
  List<Watched> watched() {
    return watched;
  }

  private Round watch(String name, Round round) {
    var whenEnded = new Departure();
    var entry = new Watched(name, CORE.contains(name), new Pulse(round, whenEnded));
    whenEnded.entry = List.of(entry);
    watched.add(entry);
    return entry.pulse();
  }

  /** Takes a worker off the list. */
  private final class Departure implements Runnable {
    /** Set before the worker starts. */
    private List<Watched> entry = List.of();

    @Override
    public void run() {
      watched.removeAll(entry);
    }
  }
}
