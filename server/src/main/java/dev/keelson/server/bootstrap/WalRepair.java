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
 * Drops the WAL of a running member up to a corrupt record, once the store has flushed that part.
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

  WalRepair(MemberStorage storage, LogRepairs repairs, Suspicion suspicion, LongAdder completed) {
    this.storage = storage;
    this.repairs = repairs;
    this.suspicion = suspicion;
    this.completed = completed;
  }

  /** Takes the next step, and returns the nanoseconds until the one after it. */
  long step(Throwable cause) {
    if (rolledAt == null) {
      switch (suspicion.after(verify())) {
        case INTACT -> {
          log.warn("the WAL has passed verification after a failed read; check the disk");
          suspicion.clear();
        }
        case UNREADABLE -> {}
        case CORRUPT -> rolledAt = repairs.roll();
      }
      return rolledAt == null ? CorruptionWatch.PAUSE_NANOS : POLL_NANOS;
    }
    long last = rolledAt.getNow(Long.MAX_VALUE);
    if (storage.store().current().applied().index() < last) {
      return POLL_NANOS;
    }
    storage.store().flush();
    repairs.discardThrough(last);
    log.error(
        "dropped the WAL up to entry {}, which the store contains: {}; check the disk",
        last,
        cause.getMessage());
    completed.increment();
    rolledAt = null;
    suspicion.clear();
    return CorruptionWatch.PAUSE_NANOS;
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
