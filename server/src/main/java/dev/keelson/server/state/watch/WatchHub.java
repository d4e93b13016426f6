package dev.keelson.server.state.watch;

import dev.keelson.api.console.WatchersRequest;
import dev.keelson.api.console.WatchersResponse;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.state.apply.ChangeListener;
import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches changes to watchers. The apply thread adds the changes of each batch and goes on. The
 * owner, a single thread, finds the matching watchers and passes events to their streams. The owner
 * never blocks: a stream that reads too slowly is served from history later (W21), and so are all
 * streams if the owner itself falls behind. Thread-safe, except for {@link #turn} and {@link
 * #nanosUntilDue}, which only the owner calls.
 */
public final class WatchHub implements ChangeListener {
  /** Requests handled before the next look at the changes. */
  private static final int TASKS_PER_TURN = 1_024;

  private static final int BATCHES_PER_TURN = 16;
  private static final int MAX_LISTINGS = 16;
  private static final long LONGEST_WAIT_NANOS = 1_000_000_000;

  /** How often the owner checks whether other streams have freed memory. */
  private static final long ROOM_WAIT_NANOS = 50_000_000;

  /**
   * Progress periods differ by up to a tenth, so that not all streams are notified at once (W27).
   */
  private static final double PROGRESS_JITTER = 0.1;

  private final Queue<Consumer<HubState>> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<List<AppliedChange>> batches = new ConcurrentLinkedQueue<>();
  private final Queue<WatcherListing> listings = new ConcurrentLinkedQueue<>();
  private final AtomicLong batchBytes = new AtomicLong();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong streamsOpened = new AtomicLong();
  private final AtomicLong streamsClosed = new AtomicLong();
  private final AtomicBoolean hasLoaded = new AtomicBoolean();
  private final Runnable wakeUp;
  private final WatchLimits limits;
  private final Clock clock;
  private final long seed;
  private final long progressPeriodNanos;
  private final HubState state;
  private final Executor scans;
  private volatile boolean active;
  private volatile boolean memoryFreed;
  private volatile long offered;
  private volatile WatchStats stats = WatchStats.NONE;

  /** A watch within the member; {@link #close} ends it. */
  @FunctionalInterface
  public interface Watching extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Creates a hub without a thread: its owner calls {@link #turn}.
   *
   * @param scans runs reads of history, one at a time. A read that throws has ended its streams
   * @param reads runs reads of previous values, perhaps several at a time
   * @param wakeUp wakes the owner when there is something to do
   * @param seed of all random numbers
   * @param progressPeriodNanos between progress notifications to idle watchers (W27)
   */
  public WatchHub(
      WatchHistory history,
      WatchLimits limits,
      Executor scans,
      Executor reads,
      Runnable wakeUp,
      Clock clock,
      long seed,
      long progressPeriodNanos) {
    this.limits = limits;
    this.wakeUp = wakeUp;
    this.scans = scans;
    this.clock = clock;
    this.seed = seed;
    this.progressPeriodNanos = progressPeriodNanos;
    var random = new SplittableRandom(seed);
    this.state =
        new HubState(
            history,
            limits,
            waitingBytes,
            random.split(),
            new Scans(history, limits, scans, random.split(), random.split()),
            new PreviousLoader(history, limits, reads, this::loaded, this::post));
  }

  /** The owner of the scans reports what they throw. */
  private void report(RuntimeException cause) {
    scans.execute(
        () -> {
          throw cause;
        });
  }

  private void loaded() {
    if (!hasLoaded.getAndSet(true)) {
      post(
          hub -> {
            hasLoaded.set(false);
            hub.flushLoaded();
          });
    }
  }

  /** Opens a stream without watchers. */
  public WatchStream open(WatchOutlet outlet) {
    var random = new SplittableRandom(seed + streamsOpened.incrementAndGet());
    long jitter = (long) (progressPeriodNanos * PROGRESS_JITTER * random.nextDouble());
    return new WatchStream(this, outlet, clock.nanoTime(), progressPeriodNanos + jitter);
  }

  /**
   * Watches within the member.
   *
   * @param fromRevision the first one wanted; 0 for changes from now on
   */
  public Watching watch(KeyRange range, long fromRevision, WatchListener listener) {
    var outlet = new ListenerOutlet(listener, this::report);
    var stream = open(outlet);
    outlet.stream = stream;
    stream.create(new WatchSpec(0, range, fromRevision, WatchSpec.Options.PLAIN));
    return () -> {
      outlet.closed = true;
      stream.close();
    };
  }

  /**
   * The state at the end of the last turn that did anything; what clients have received since is
   * counted.
   */
  public WatchStats stats() {
    var last = stats;
    return new WatchStats(
        streamsOpened.get() - streamsClosed.get(),
        last.watchers(),
        last.watchersBehind(),
        last.slowStreams(),
        waitingBytes.get(),
        last.eventsSent());
  }

  /**
   * Lists the matching watchers up to the request's limit. The result fails if too many listings
   * are waiting, and completing it ends the work.
   */
  public CompletableFuture<WatchersResponse> list(WatchersRequest request) {
    var listing = new WatcherListing(request);
    if (listings.size() >= MAX_LISTINGS) {
      return CompletableFuture.failedFuture(new RejectedExecutionException("too many listings"));
    }
    listings.add(listing);
    wakeUp.run();
    return listing.result;
  }

  @Override
  public void committed(List<AppliedChange> changes) {
    // The new revision is published before this check, and an owner that becomes active reads the
    // revision after it does. So one of them notices the other.
    if (!active || changes.isEmpty()) {
      return;
    }
    long bytes = RecentChanges.bytes(changes);
    if (batchBytes.get() + bytes <= limits.maxBatchBytes()) {
      batchBytes.addAndGet(bytes);
      batches.add(changes);
    }
    offered = changes.getLast().change().revision().main();
    wakeUp.run();
  }

  @Override
  public void replaced(long revision) {
    offered = revision; // W22: no changes are queued with it, so that the owner reads history
    wakeUp.run();
  }

  @Override
  public boolean hasWatchers() {
    return active;
  }

  /** Runs the action on the owner's thread, after all requests and closes that are queued now. */
  public void afterQueuedRequests(Runnable action) {
    post(unused -> action.run());
  }

  void ask(WatchStream stream, Consumer<HubState> request) {
    post(
        hub -> {
          request.accept(hub);
          hub.handled(stream);
        });
  }

  void post(Consumer<HubState> task) {
    tasks.add(task);
    wakeUp.run();
  }

  void close(WatchStream stream, Runnable then) {
    streamsClosed.incrementAndGet();
    post(
        hub -> {
          hub.close(stream);
          then.run();
        });
  }

  void waiting(long bytes) {
    waitingBytes.addAndGet(bytes);
  }

  void taken(long bytes, boolean wanted) {
    waitingBytes.addAndGet(-bytes);
    if (wanted) {
      memoryFreed = true;
      wakeUp.run();
    }
  }

  /** Does the work that waits, within bounds; false if there was none. */
  public boolean turn() {
    state.setTime(clock.nanoTime());
    long upTo = offered; // read before the batches that lead up to it
    boolean worked = runTasks();
    worked |= applyBatches();
    if (batches.isEmpty() && upTo > state.processed()) {
      state.skipTo(upTo);
      worked = true;
    }
    worked |= state.evictStalled();
    if (memoryFreed || state.streamsBehind() > 0) {
      memoryFreed = false;
      worked |= state.unblock();
    }
    worked |= state.catchUp().scanNext();
    worked |= advanceListing();
    state.flush();
    if (worked) {
      active = state.watchers() > 0;
      stats = state.stats();
    }
    return worked;
  }

  private boolean advanceListing() {
    var listing = listings.peek();
    if (listing != null && listing.advance(state)) {
      listings.remove();
    }
    return listing != null;
  }

  private boolean runTasks() {
    int done = 0;
    for (var task = tasks.poll(); task != null; task = tasks.poll()) {
      if (!active) {
        active = true;
        state.resume();
      }
      task.accept(state);
      if (++done == TASKS_PER_TURN) {
        break;
      }
    }
    return done > 0;
  }

  private boolean applyBatches() {
    int done = 0;
    for (var batch = batches.poll(); batch != null; batch = batches.poll()) {
      state.apply(batch);
      batchBytes.addAndGet(-RecentChanges.bytes(batch));
      state.flush();
      if (++done == BATCHES_PER_TURN) {
        break;
      }
    }
    return done > 0;
  }

  /** How long the owner may sleep after a turn without work, unless it is woken. */
  public long nanosUntilDue() {
    long nanos = Math.min(LONGEST_WAIT_NANOS, state.nanosUntilDue(clock.nanoTime()));
    if (state.streamsBehind() > 0) {
      nanos = Math.min(nanos, ROOM_WAIT_NANOS);
    }
    return nanos;
  }

  /** Whether a turn would have work now. */
  public boolean hasWork() {
    return !tasks.isEmpty()
        || !batches.isEmpty()
        || !listings.isEmpty()
        || memoryFreed
        || (active && offered > state.processed());
  }

  /** Scans history for lagging watchers. */
  private final class Scans implements CatchUp.Start {
    private final WatchHistory history;
    private final WatchLimits limits;
    private final Executor executor;
    private final SplittableRandom random;
    private final SplittableRandom ownerRandom;

    Scans(
        WatchHistory history,
        WatchLimits limits,
        Executor executor,
        SplittableRandom random,
        SplittableRandom ownerRandom) {
      this.history = history;
      this.limits = limits;
      this.executor = executor;
      this.random = random;
      this.ownerRandom = ownerRandom;
    }

    @Override
    public void scan(List<Lag> lags) {
      executor.execute(
          () -> {
            try {
              HistoryScan.ofStore(history, lags, limits, random, this::failed);
            } finally {
              post(hub -> hub.catchUp().finished(lags));
            }
          });
    }

    private void failed(Watcher watcher, RuntimeException cause) {
      post(hub -> hub.fail(watcher.stream, cause));
    }

    @Override
    public void scanNow(List<Lag> lags, RecentChanges recent) {
      HistoryScan.ofMemory(recent, history.compactRevision(), lags, limits, ownerRandom);
    }
  }

  /** Passes deliveries to a listener within the member at once. */
  private static final class ListenerOutlet implements WatchOutlet {
    private static final long PAGE_BYTES = 256 << 10;

    private final WatchListener listener;
    private final Consumer<RuntimeException> report;
    private volatile boolean closed;
    private @Nullable WatchStream stream;

    ListenerOutlet(WatchListener listener, Consumer<RuntimeException> report) {
      this.listener = listener;
      this.report = report;
    }

    @Override
    public void deliver(List<Delivery> deliveries, int handled) {
      long bytes = 0;
      for (var delivery : deliveries) {
        bytes += delivery.bytes();
        if (!closed) {
          send(delivery);
        }
      }
      if (stream != null) {
        stream.taken(deliveries.size(), bytes);
      }
    }

    @Override
    public void evicted() {
      throw new IllegalStateException("an internal watch listener stalled unexpectedly");
    }

    @Override
    public void failed(RuntimeException cause) {
      if (!closed) {
        closed = true;
        listener.compacted(0);
      }
    }

    private void send(Delivery delivery) {
      switch (delivery) {
        case Delivery.Events events -> send(events.events());
        case Delivery.LargeRevision large -> send(large.events().cursor());
        case Delivery.Compacted compacted -> listener.compacted(compacted.compactRevision());
        case Delivery.Created unused -> {}
        case Delivery.Canceled unused -> {}
        case Delivery.Revoked unused -> {}
        case Delivery.Progress unused -> {}
        case Delivery.Refused refused -> listener.refused(refused.reason());
      }
    }

    private void send(RevisionEvents.Cursor cursor) {
      try {
        while (cursor.hasNext() && !closed) {
          send(cursor.nextEvents(PAGE_BYTES));
        }
      } catch (RevisionEvents.CompactedException e) {
        closed = true;
        listener.compacted(e.compactRevision());
      } catch (EngineException e) {
        failed(e);
        report.accept(e);
      }
    }

    private void send(List<WatchEvent> events) {
      if (!events.isEmpty()) {
        listener.changed(events.stream().map(WatchEvent::change).toList());
      }
    }
  }
}
