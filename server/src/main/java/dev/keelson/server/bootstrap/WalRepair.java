package dev.keelson.server.bootstrap;

import dev.keelson.server.replication.replica.LogRepairs;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the WAL of a running member up to a corrupt record or a failed command, once the store has
 * flushed that part.
 */
final class WalRepair {
  private static final Logger log = LoggerFactory.getLogger(WalRepair.class);
  private static final long POLL_NANOS = 100_000_000;

  private final MemberStorage storage;
  private final LogRepairs repairs;
  private final Suspicion suspicion;
  private final LongAdder completed;

  /** The last index of the segments that are to be dropped. */
  private @Nullable CompletableFuture<Long> rolledAt;

  /** The WAL's files have no entry up to this index. */
  private long dropped;

  WalRepair(
      MemberStorage storage,
      LogRepairs repairs,
      Suspicion suspicion,
      LongAdder completed,
      long base) {
    this.dropped = base;
    this.storage = storage;
    this.repairs = repairs;
    this.suspicion = suspicion;
    this.completed = completed;
  }

  /** Takes the next step, and returns the nanoseconds until the one after it. */
  long step(Throwable cause) {
    if (rolledAt == null) {
      var verdict = suspicion.after(verify());
      if (verdict == Suspicion.Verdict.INTACT) {
        log.warn("the WAL has passed verification after a failed read; check the disk");
        suspicion.clear();
      }
      if (verdict != Suspicion.Verdict.CORRUPT) {
        return CorruptionWatch.PAUSE_NANOS;
      }
    }
    if (!dropSegments()) {
      return POLL_NANOS;
    }
    log.error(
        "dropped the WAL up to entry {}, which the store contains: {}; check the disk",
        dropped,
        cause.getMessage());
    completed.increment();
    suspicion.clear();
    return CorruptionWatch.PAUSE_NANOS;
  }

  /**
   * A store that is rebuilt from the WAL would apply a failed command, and shift later revisions.
   */
  void dropFailedCommand(long index) {
    if (index > dropped) {
      var unused = dropSegments();
    }
  }

  /** Returns false while the store has not applied all entries of the present segments. */
  private boolean dropSegments() {
    rolledAt = rolledAt == null ? repairs.roll() : rolledAt;
    long last = rolledAt.getNow(Long.MAX_VALUE);
    if (storage.store().current().applied().index() < last) {
      return false;
    }
    storage.store().flush();
    repairs.discardThrough(last);
    dropped = last;
    rolledAt = null;
    return true;
  }

  private Optional<Throwable> verify() {
    try (var audit = storage.wal().audit()) {
      while (audit.step() > 0) {}
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    }
  }
}
