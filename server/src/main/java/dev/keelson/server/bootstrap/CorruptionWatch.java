package dev.keelson.server.bootstrap;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.replication.replica.Damage;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the failures of reads that a member can survive. After corruption, the member gives up
 * leadership, and stops for its repair once the others no longer need its vote (ADR 33).
 * Thread-safe.
 */
public final class CorruptionWatch implements MemberFailure, AutoCloseable {
  /**
   * A failure of this worker is a voluntary stop, after which the member may use its data again.
   */
  public static final String WORKER = "keelson-repair";

  private static final Logger log = LoggerFactory.getLogger(CorruptionWatch.class);
  private static final long PAUSE_NANOS = 1_000_000_000;

  /** A member that was away may be the first of several that an operator replaces in turn. */
  static final int STABLE_ROUNDS = 30;

  private final StartupContext context;
  private final MemberStorage storage;
  private final ReplicaInbox replica;
  private volatile List<Path> keptCopies = List.of();

  // Guarded by this. Most members never need the worker.
  private @Nullable Worker worker;
  private boolean closed;

  private final AtomicReference<@Nullable Throwable> found = new AtomicReference<>();

  CorruptionWatch(StartupContext context, MemberStorage storage, ReplicaInbox replica) {
    this.context = context;
    this.storage = storage;
    this.replica = replica;
  }

  /** Continues with what earlier runs have found. */
  void start() throws IOException {
    keptCopies = CorruptionMarker.keptCopies(storage.directory());
    CorruptionMarker.read(context.disk(), storage.directory().home())
        .ifPresent(marker -> found.set(EngineException.damaged(marker.reason())));
    if (found.get() != null || !keptCopies.isEmpty()) {
      startWorker();
    }
    storage.whenCompactionFails(cause -> memberFailed("keelson-compact", cause));
  }

  @Override
  public void memberFailed(String thread, Throwable cause) {
    if (!Damage.isRepairable(cause) || replica.status().configuration().members().size() == 1) {
      context.events().memberFailed(thread, cause);
    } else if (found.get() == null
        && cause instanceof EngineException engine
        && engine.isReadError()) {
      context.events().memberFailed(WORKER, cause); // the next start shows whether it lasts
    } else if (found.compareAndSet(null, cause)) {
      startWorker();
    }
  }

  private synchronized void startWorker() {
    if (worker == null && !closed) {
      worker = context.workers().worker(WORKER);
      worker.start(new Rounds());
    }
  }

  /** Whether the member is known to run on corrupt data. */
  public boolean isCorrupt() {
    return found.get() != null;
  }

  /** Present while the member runs on corrupt data. */
  public Optional<NotReadyReason> reason() {
    return isCorrupt()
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
    private int roundsToStay;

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
      long self = storage.identity().memberId();
      var table = storage.store().members().table();
      var peers = PeerHealth.query(context.lookup(), table.clusterId(), table.peerUrls());
      var obstacle =
          peers
              .obstacleToRepair(table, self)
              .or(
                  () ->
                      table.voters().stream()
                          .filter(one -> one.id() < self && peers.isCorrupt(one))
                          .findFirst()
                          .map(one -> "member " + one.nameOrId() + " is repaired first"));
      roundsToStay = obstacle.isPresent() ? STABLE_ROUNDS : roundsToStay - 1;
      if (roundsToStay <= 0) {
        return false;
      }
      if (obstacle.isPresent() && !reported.equals(obstacle.get())) {
        reported = obstacle.get();
        log.error(
            "found corrupt data: {}; this member keeps voting, because {}. {}",
            cause,
            reported,
            NotReadyReason.Code.CORRUPT.advice().orElseThrow());
      }
      if (replica.status().isLeader()) {
        table.voters().stream()
            .filter(one -> one.id() != self && peers.isHealthy(one))
            .findFirst()
            .ifPresent(successor -> replica.transferLeadership(successor.id()));
      }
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
