package dev.keelson.server.bootstrap;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.MemberStop;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.maintenance.usage.SpaceScan;
import dev.keelson.server.state.watch.WatchWorkers;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the failures of all workers. The member survives a corrupt file, unless it cannot do
 * without the worker that has ended. It then stops for its repair once the health policy allows
 * that (ADR 33). Thread-safe.
 */
public final class CorruptionWatch implements MemberEvents, AutoCloseable {
  /**
   * A failure of this worker is a voluntary stop, after which the member may use its data again.
   */
  public static final String WORKER = "keelson-repair";

  private static final Logger log = LoggerFactory.getLogger(CorruptionWatch.class);
  private static final long PAUSE_NANOS = 1_000_000_000;

  /** These continue after a failed read, or the member can do without them until its repair. */
  private static final Set<String> SURVIVABLE =
      Set.of(
          CALL,
          WatchWorkers.FAILED_READ,
          SpaceScan.WORKER,
          "keelson-scrub",
          "keelson-compact",
          "keelson-checkpoint",
          "keelson-backup");

  private final StartupContext context;
  private final MemberStorage storage;
  private final MemberHealth health;
  private volatile List<Path> keptCopies = List.of();

  // Guarded by this. Most members never need the worker.
  private @Nullable Worker worker;
  private boolean closed;

  private final AtomicReference<@Nullable Throwable> found = new AtomicReference<>();

  /** The events of the context stop the member. */
  public CorruptionWatch(StartupContext context, MemberStorage storage, MemberHealth health) {
    this.context = context;
    this.storage = storage;
    this.health = health;
  }

  /** Continues with what earlier runs have found. */
  public void start() throws IOException {
    keptCopies = CorruptionMarker.keptCopies(storage.directory());
    CorruptionMarker.read(context.disk(), storage.directory().home())
        .ifPresent(marker -> record(EngineException.damaged(marker.reason())));
    if (!keptCopies.isEmpty()) {
      startWorker();
    }
    storage.whenCompactionFails(cause -> memberFailed("keelson-compact", cause));
  }

  @Override
  public void memberFailed(String thread, Throwable cause) {
    boolean survives =
        StorageError.of(cause).isBadFile()
            && SURVIVABLE.contains(thread)
            && storage.store().members().table().members().size() > 1;
    if (survives) {
      if (!health.isCorrupt()) {
        log.warn("failed to read stored data reader={}: {}", thread, cause.toString());
      }
      record(cause);
    } else {
      context.events().memberFailed(thread, cause);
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

  private void record(Throwable cause) {
    if (found.compareAndSet(null, cause)) {
      health.corruptionFound();
      startWorker();
    }
  }

  private synchronized void startWorker() {
    if (worker == null && !closed) {
      worker = context.workers().worker(WORKER);
      worker.start(new Rounds());
    }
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

  /** The number of corrupt copies that repairs have left, and that no operator has deleted yet. */
  public int keptCopies() {
    return keptCopies.size();
  }

  private final class Rounds implements Round {
    private String reported = "";
    private boolean hasReportedMarkers;
    private long surveys;

    @Override
    public long run() {
      var failure = found.get();
      try {
        keptCopies = CorruptionMarker.keptCopies(storage.directory());
        if (failure != null) {
          new CorruptionMarker(String.valueOf(failure.getMessage()), false)
              .write(storage.directory());
        }
      } catch (IOException e) {
        // The quorum may need this member, so it continues.
        if (!hasReportedMarkers) {
          log.warn("failed to read or write the markers of corrupt data: {}", e.toString());
        }
        hasReportedMarkers = true;
      }
      if (failure == null || mustStay(String.valueOf(failure.getMessage()))) {
        return PAUSE_NANOS;
      }
      context.events().memberFailed(WORKER, failure);
      return WHEN_WOKEN;
    }

    private boolean mustStay(String cause) {
      var repair = health.decision().repair();
      if (repair.mayStart()) {
        return false;
      }
      if (repair.obstacle().isPresent() && !reported.equals(repair.obstacle().get())) {
        reported = repair.obstacle().get();
        log.error(
            "found corrupt data: {}; this member keeps voting, because {}. {}",
            cause,
            reported,
            NotReadyReason.Code.CORRUPT.advice().orElseThrow());
      }
      var table = storage.store().members().table();
      var peers = PeerHealth.query(context.lookup(), table.clusterId(), table.peerUrls());
      health.surveyed(peers.survey(++surveys, table, storage.identity().memberId()));
      return true;
    }

    @Override
    public void failed(Throwable cause) {
      context.events().memberFailed(WORKER, cause);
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
