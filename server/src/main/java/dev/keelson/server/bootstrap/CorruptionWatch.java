package dev.keelson.server.bootstrap;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.MemberStop;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.health.RepairCounts;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.maintenance.usage.SpaceScan;
import dev.keelson.server.replication.replica.ApplyStage;
import dev.keelson.server.replication.snapshot.OutgoingSnapshots;
import dev.keelson.server.state.apply.FlushLoop;
import dev.keelson.server.state.watch.WatchWorkers;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the failures of all workers. A member survives a bad file if its reader can continue or
 * wait, and repairs the file while it runs (ADR 33). Any other failure stops it. Thread-safe.
 */
public final class CorruptionWatch implements MemberEvents, AutoCloseable {
  public static final String WORKER = "keelson-repair";

  /** Reported as the worker if a read of the WAL has failed, and the reader continues. */
  public static final String WAL_READ = "wal-read";

  static final long PAUSE_NANOS = 1_000_000_000;

  private static final Logger log = LoggerFactory.getLogger(CorruptionWatch.class);

  private static final Set<String> SURVIVABLE =
      Set.of(
          CALL,
          WAL_READ,
          WatchWorkers.FAILED_READ,
          ApplyStage.FAILED_READ,
          FlushLoop.WORKER,
          SpaceScan.WORKER,
          SpaceReclaimer.WORKER,
          OutgoingSnapshots.WORKER,
          "keelson-scrub",
          "keelson-compact",
          "keelson-backup");

  private final StartupContext context;
  private final MemberStorage storage;
  private final MemberHealth health;
  private final Suspicion ofStore;
  private final Suspicion ofWal;
  private final long walBaseAtStart;
  private final LongAdder storeRepairs = new LongAdder();
  private final LongAdder walRepairs = new LongAdder();
  private volatile List<Path> keptCopies = List.of();
  private volatile boolean closed;

  // Guarded by this. Most members never need the worker.
  private StoreRepair.@Nullable Parts parts;
  private @Nullable Worker worker;

  /**
   * The events of the context stop the member.
   *
   * @param replacedStores during the start
   */
  public CorruptionWatch(
      StartupContext context, MemberStorage storage, MemberHealth health, int replacedStores) {
    this.context = context;
    this.storage = storage;
    this.health = health;
    this.ofStore = new Suspicion(context.clock());
    this.ofWal = new Suspicion(context.clock());
    this.walBaseAtStart = storage.wal().base().index();
    storeRepairs.add(replacedStores);
    walRepairs.add(storage.hasDroppedWal() ? 1 : 0);
  }

  /** Continues with what earlier runs have found. */
  public void start(StoreRepair.Parts running) throws IOException {
    keptCopies = CorruptionMarker.keptCopies(storage.directory());
    CorruptionMarker.read(context.disk(), storage.directory().home())
        .ifPresent(reason -> ofStore.report(new IOException(reason)));
    synchronized (this) {
      parts = running;
    }
    if (!keptCopies.isEmpty()
        || doubtsStore()
        || ofWal.cause().isPresent()
        || running.apply().lastFailedCommand() > walBaseAtStart) {
      wakeWorker();
    }
    storage.whenCompactionFails(cause -> memberFailed("keelson-compact", cause));
  }

  @Override
  public void memberFailed(String thread, Throwable cause) {
    if (!StorageError.of(cause).isBadFile() || !SURVIVABLE.contains(thread)) {
      context.events().memberFailed(thread, cause);
    } else if ((thread.equals(WAL_READ) ? ofWal : ofStore).report(cause)) {
      log.warn("failed to read stored data reader={}: {}", thread, cause.getMessage());
      wakeWorker();
    }
  }

  @Override
  public void memberRemoved() {
    context.events().memberRemoved();
  }

  @Override
  public void memberExpelled(MemberStop how) {
    context.events().memberExpelled(how);
  }

  private synchronized void wakeWorker() {
    if (worker != null) {
      worker.wake();
    } else if (parts != null && !closed) {
      worker = context.workers().worker(WORKER);
      try {
        worker.start(new Rounds(parts));
      } catch (RejectedExecutionException e) {
        context.events().memberFailed(WORKER, e);
      }
    }
  }

  /** Whether a read of the store has failed, which is neither refuted nor repaired yet. */
  public boolean doubtsStore() {
    return ofStore.cause().isPresent();
  }

  /** Present while the member runs on corrupt data. */
  public Optional<NotReadyReason> reason() {
    return health.isCorrupt()
        ? Optional.of(NotReadyReason.Code.CORRUPT.with(dataDir()))
        : Optional.empty();
  }

  public Path dataDir() {
    return storage.directory().root().toAbsolutePath();
  }

  /** The number of corrupt copies that rejoins have left, and that no operator has deleted yet. */
  public int keptCopies() {
    return keptCopies.size();
  }

  public RepairCounts repairs() {
    return new RepairCounts(storeRepairs.sum(), walRepairs.sum());
  }

  /** Counts the repairs from before a restart within the process. */
  public void addRepairs(RepairCounts earlier) {
    storeRepairs.add(earlier.stores());
    walRepairs.add(earlier.wals());
  }

  private final class Rounds implements Round {
    private final StoreRepair store;
    private final WalRepair wal;
    private final ApplyStage apply;

    Rounds(StoreRepair.Parts parts) {
      this.store = new StoreRepair(context, storage, parts, ofStore, storeRepairs, () -> !closed);
      this.wal = new WalRepair(storage, parts.inbox().repairs(), ofWal, walRepairs, walBaseAtStart);
      this.apply = parts.apply();
    }

    @Override
    public long run() {
      try {
        wal.dropFailedCommand(apply.lastFailedCommand());
        // The WAL may hold the only intact copy of what a doubtful store has applied.
        return ofStore
            .cause()
            .map(store::step)
            .or(() -> ofWal.cause().map(wal::step))
            .orElseGet(this::countCopies);
      } catch (EngineException e) {
        memberFailed(FlushLoop.WORKER, e);
        return PAUSE_NANOS;
      }
    }

    private long countCopies() {
      try {
        keptCopies = CorruptionMarker.keptCopies(storage.directory());
      } catch (IOException e) {
        log.debug("failed to list the corrupt copies: {}", e.toString());
      }
      return PAUSE_NANOS;
    }

    @Override
    public void end() {
      store.close();
    }

    @Override
    public void failed(Throwable cause) {
      context.events().memberFailed(WORKER, cause);
      store.close();
    }
  }

  @Override
  public void close() {
    Worker started;
    synchronized (this) {
      closed = true;
      started = worker;
    }
    if (started != null) {
      started.close();
    }
  }
}
