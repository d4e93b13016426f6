package dev.keelson.server.bootstrap;

import dev.keelson.machine.work.Round;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.health.Condition;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.replication.replica.ApplyStage;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.snapshot.FetchedStore;
import dev.keelson.server.replication.snapshot.IncomingSnapshots;
import dev.keelson.server.state.journal.JournalWriter;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the store of a running member after a failed read, and replaces it with that of a peer
 * if it is corrupt (ADR 33). Owned by the repair's worker.
 */
public final class StoreRepair implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StoreRepair.class);
  private static final long POLL_NANOS = 20_000_000;
  private static final long MAX_BACKOFF_NANOS = 60_000_000_000L;

  /** The WAL reaches a peer's store within moments, unless it needs the leader's snapshot. */
  private static final int MAX_POLLS_FOR_WAL = 250;

  private final StartupContext context;
  private final MemberStorage storage;
  private final Parts parts;
  private final Suspicion suspicion;
  private final LongAdder completed;
  private final BooleanSupplier isWanted;
  private final StoreFetcher fetcher;
  private final MemberHealth health;

  /** The directory of the store under suspicion; null until its first step. */
  private @Nullable Path suspect;

  private long reportedNanos;
  private final Deque<EngineFile> unverified = new ArrayDeque<>();
  private final RefutedErrors refuted = new RefutedErrors();

  private @Nullable FetchedStore fetched;
  private int pollsForWal;
  private long backoffNanos = CorruptionWatch.PAUSE_NANOS;
  private String reported = "";

  /** The running parts of the member that a repair uses. */
  public record Parts(
      ReplicaInbox inbox, ApplyStage apply, IncomingSnapshots incoming, long quotaBytes) {}

  StoreRepair(
      StartupContext context,
      MemberStorage storage,
      Parts parts,
      Suspicion suspicion,
      LongAdder completed,
      BooleanSupplier isWanted) {
    this.context = context;
    this.storage = storage;
    this.parts = parts;
    this.suspicion = suspicion;
    this.completed = completed;
    this.isWanted = isWanted;
    this.fetcher = new StoreFetcher(context, storage.directory());
    this.health = parts.inbox().memberHealth();
  }

  /** Takes the next step, and returns the nanoseconds until the one after it. */
  long step(Throwable cause) {
    if (fetched != null) {
      return catchUp(fetched, cause);
    }
    if (suspect == null) {
      begin(cause);
    }
    if (!storage.state().live().equals(suspect)) { // by the repair, or by the leader's snapshot
      log.error(
          "replaced the store with that of a peer, and kept the member ID: {}; check the disk",
          cause.getMessage());
      completed.increment();
      refuted.clear();
      return end();
    }
    return verify(cause);
  }

  private void begin(Throwable cause) {
    suspect = storage.state().live();
    reportedNanos = context.clock().nanoTime();
    updateMarker(Optional.of(cause));
    try (var held = storage.store().hold()) {
      allowCompactions(held.store(), false);
      for (var file : held.store().files()) {
        if (String.valueOf(cause.getMessage()).contains(file.name())) {
          unverified.addFirst(file);
        } else {
          unverified.addLast(file);
        }
      }
    }
  }

  /** Also before each attempt to fetch a store, because even a long read error may pass. */
  private long verify(Throwable cause) {
    var verdict = suspicion.after(verifyNextFile());
    if (verdict == Suspicion.Verdict.UNREADABLE) {
      return CorruptionWatch.PAUSE_NANOS / 4;
    }
    if (verdict == Suspicion.Verdict.INTACT && restartsFailedEngine(cause)) {
      return Round.WHEN_WOKEN;
    }
    parts.apply().resumeAfterReadError();
    if (verdict == Suspicion.Verdict.INTACT && !unverified.isEmpty()) {
      return 0;
    }
    if (verdict == Suspicion.Verdict.CORRUPT
        || refuted.condemnsOrRecords(cause, reportedNanos, context.clock().nanoTime())) {
      health.setCorrupt(true);
      return fetch(cause);
    }
    log.warn("the store has passed verification after a failed read; check the disk");
    return end();
  }

  private Optional<Throwable> verifyNextFile() {
    try (var held = storage.store().hold()) {
      if (!unverified.isEmpty()) {
        held.store().verify(unverified.getFirst());
        unverified.removeFirst();
      }
      return Optional.empty();
    } catch (EngineException e) {
      return Optional.of(e);
    }
  }

  private long fetch(Throwable cause) {
    var table = storage.store().members().table();
    if (table.members().size() == 1) {
      return await(
          cause,
          "the cluster has no other member"
              + (parts.apply().isStopped()
                  ? ", and no write can succeed, because an earlier one needs that block"
                  : ""));
    }
    var conditions = health.decision().conditions();
    if (!parts.inbox().status().hasLeader() || conditions.contains(Condition.LOG_BEHIND)) {
      return await(cause, "its WAL must first catch up with a leader");
    }
    var self = storage.identity();
    var sources =
        PeerHealth.query(context.lookup(), table.clusterId(), table.peerUrls()).sources(self, 0);
    if (sources.isEmpty()) {
      return await(cause, StoreFetcher.NO_SOURCE);
    }
    if (!parts.incoming().reserve()) {
      return CorruptionWatch.PAUSE_NANOS;
    }
    parts.inbox().repairs().hold(true);
    try {
      var files = fetcher.fetch(self, storage.state(), sources, isWanted);
      fetched = parts.incoming().open(files, JournalWriter.maxBytesFor(parts.quotaBytes()));
      pollsForWal = 0;
      return 0;
    } catch (IOException | EngineException e) {
      return giveUp(cause, String.valueOf(e.getMessage()));
    }
  }

  private long catchUp(FetchedStore store, Throwable cause) {
    switch (store.next().orElse(null)) {
      case null -> {}
      case FetchedStore.Step.Replay(var entries) -> {
        if (entries.isEmpty() && ++pollsForWal > MAX_POLLS_FOR_WAL) {
          return giveUp(cause, "its WAL has not reached the peer's store");
        }
        try {
          store.replay(entries);
        } catch (EngineException e) {
          return giveUp(cause, String.valueOf(e.getMessage()));
        }
        parts.inbox().repairs().offer(store);
        return entries.isEmpty() ? POLL_NANOS : POLL_NANOS / 20;
      }
      case FetchedStore.Step.Failed(String reason) -> {
        return giveUp(cause, reason);
      }
      case FetchedStore.Step.Installed() -> {
        release();
        return 0;
      }
    }
    return POLL_NANOS / 4;
  }

  private long giveUp(Throwable cause, String reason) {
    release();
    long pause = Math.max(await(cause, reason), backoffNanos);
    backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    return pause;
  }

  private long await(Throwable cause, String obstacle) {
    if (!obstacle.equals(reported)) {
      reported = obstacle;
      log.error(
          "found corrupt data: {}; this member continues, and cannot be repaired yet: {}. {}",
          cause.getMessage(),
          obstacle,
          NotReadyReason.Code.CORRUPT.advice().orElseThrow());
    }
    return restartsFailedEngine(cause) ? Round.WHEN_WOKEN : CorruptionWatch.PAUSE_NANOS;
  }

  /** After a failed merge, RocksDB takes no write until it is opened again. */
  private boolean restartsFailedEngine(Throwable cause) {
    try (var held = storage.store().hold()) {
      held.store().requireSound();
      return false;
    } catch (EngineException e) {
      context.events().memberFailed(CorruptionWatch.WORKER, cause);
      return true;
    }
  }

  private long end() {
    try (var held = storage.store().hold()) {
      allowCompactions(held.store(), true);
    }
    updateMarker(Optional.empty());
    suspect = null;
    unverified.clear();
    reported = "";
    backoffNanos = CorruptionWatch.PAUSE_NANOS;
    health.setCorrupt(false);
    suspicion.clear();
    parts.apply().resume(); // also after a failure whose report came too early to count
    return CorruptionWatch.PAUSE_NANOS;
  }

  private static void allowCompactions(MvccStore store, boolean allowed) {
    try {
      store.allowCompactions(allowed);
    } catch (EngineException e) {
      log.warn("failed to change the compactions of the store: {}", e.getMessage());
    }
  }

  /** The member can run without the marker. */
  private void updateMarker(Optional<Throwable> cause) {
    try {
      if (cause.isPresent()) {
        CorruptionMarker.write(storage.directory(), String.valueOf(cause.get().getMessage()));
      } else {
        CorruptionMarker.clear(storage.directory());
      }
    } catch (IOException e) {
      log.warn("failed to update the marker of corrupt data: {}", e.toString());
    }
  }

  private void release() {
    close();
    parts.incoming().release();
    parts.inbox().repairs().hold(false);
  }

  @Override
  public void close() {
    if (fetched != null) {
      fetched.close();
      fetched = null;
    }
  }
}
