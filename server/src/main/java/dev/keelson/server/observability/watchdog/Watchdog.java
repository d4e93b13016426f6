package dev.keelson.server.observability.watchdog;

import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.cluster.NotReadyReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks once a second which workers make progress ("keelson-watchdog"). A thread that dies ends the
 * member at once (OV-oom); a thread that hangs does not, as it may only wait for a disk that comes
 * back. It shows in the log, in the health of the member and in its metrics, so that clients turn
 * to other members and operators see it. The health policy decides whether a leader steps down.
 */
public final class Watchdog extends ReportingRound implements AutoCloseable {
  static final long LOOK_NANOS = 1_000_000_000;

  private static final Logger log = LoggerFactory.getLogger(Watchdog.class);
  private static final String SOCKETS = "network I/O";

  private final WatchedWorkers workers;
  private final ToIntFunction<Runnable> eventLoops;
  private final long patienceLooks;
  private final Worker worker;
  private volatile List<Stall> stalls = List.of();

  /** Threads of sockets that have run the task of the last look. */
  private AtomicInteger answered = new AtomicInteger();

  private int asked;
  private long silentLooks;

  /**
   * A watchdog, not started yet.
   *
   * @param eventLoops runs a task on every thread that serves sockets; on how many
   * @param patienceSeconds without progress; the looks of a background worker are more patient
   * @param failed is told why the worker ended before it was closed
   */
  public Watchdog(
      WatchedWorkers workers,
      ToIntFunction<Runnable> eventLoops,
      long patienceSeconds,
      Consumer<Throwable> failed,
      Worker worker) {
    super(failed);
    this.workers = workers;
    this.eventLoops = eventLoops;
    this.patienceLooks = patienceSeconds;
    this.worker = worker;
  }

  public void start() {
    worker.start(this);
  }

  /** The workers without progress now. Thread-safe. */
  public List<Stall> stalls() {
    return stalls;
  }

  /** Why this member cannot serve now; empty if it can. Thread-safe. */
  public Optional<NotReadyReason> reason() {
    var names =
        stalls.stream()
            .filter(Stall::core)
            .map(stalled -> stalled.worker() + " for " + stalled.seconds() + " s")
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(NotReadyReason.Code.STALLED.with(names));
  }

  @Override
  public long run() {
    var found = new ArrayList<Stall>();
    for (var watched : workers.watched()) {
      watched.look(patienceLooks).ifPresent(found::add);
    }
    lookAtSockets().ifPresent(found::add);
    stalls = List.copyOf(found);
    return LOOK_NANOS;
  }

  private Optional<Stall> lookAtSockets() {
    if (answered.get() >= asked) {
      if (silentLooks > patienceLooks) {
        log.warn("{} has resumed seconds={}", SOCKETS, silentLooks);
      }
      silentLooks = 0;
      var next = new AtomicInteger();
      answered = next;
      asked = eventLoops.applyAsInt(next::incrementAndGet);
      return Optional.empty();
    }
    silentLooks++;
    if (silentLooks <= patienceLooks) {
      return Optional.empty();
    }
    if (silentLooks == patienceLooks + 1) {
      log.error(
          "{} makes no progress stalled_threads={} threads={}",
          SOCKETS,
          asked - answered.get(),
          asked);
    }
    return Optional.of(new Stall(SOCKETS, true, silentLooks));
  }

  @Override
  public void close() {
    worker.close();
  }
}
