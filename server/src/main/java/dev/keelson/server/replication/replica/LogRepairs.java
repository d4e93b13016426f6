package dev.keelson.server.replication.replica;

import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Entry;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.RaftStatus;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What repairs need from the Raft log, which only the replica thread may use (ADR 33). Any thread
 * makes requests. None of them changes an entry that the store has not flushed.
 */
public final class LogRepairs {
  private static final long BATCH_BYTES = 1 << 20;

  private final Worker replica;
  private final AtomicReference<@Nullable StoreReplacement> offered = new AtomicReference<>();
  private final AtomicReference<@Nullable CompletableFuture<Long>> roll = new AtomicReference<>();
  private final AtomicLong discardable = new AtomicLong();
  private volatile boolean isHeld;
  private volatile boolean isRequested;

  LogRepairs(Worker replica) {
    this.replica = replica;
  }

  /** While the log is held, it keeps the entries that a replacement may have to replay. */
  public void hold(boolean held) {
    isHeld = held;
  }

  boolean isHeld() {
    return isHeld;
  }

  public void offer(StoreReplacement replacement) {
    offered.set(replacement);
    request();
  }

  /** Continues the WAL in a new segment. The result is the last index of the older ones. */
  public CompletableFuture<Long> roll() {
    var result = new CompletableFuture<Long>();
    roll.set(result);
    request();
    return result;
  }

  /** Drops entries that the store has flushed, even if followers lack them. */
  public void discardThrough(long index) {
    discardable.accumulateAndGet(index, Math::max);
    request();
  }

  private void request() {
    isRequested = true;
    replica.wake();
  }

  boolean isRequested() {
    return isRequested;
  }

  /**
   * Serves the requests. Replica thread only.
   *
   * @param handed the last entry that the state machine was given
   * @return the index of a replacement that is being installed; 0 if there is none
   */
  long serve(ReplicaLog log, StateMachine stateMachine, RaftStatus status, long handed) {
    isRequested = false;
    var rolled = roll.getAndSet(null);
    if (rolled != null) {
      log.roll();
      rolled.complete(status.lastIndex());
    }
    long index = discardable.get();
    if (index > 0 && index <= Math.min(handed, status.durableIndex())) {
      log.discard(index);
      discardable.compareAndSet(index, 0);
    }
    var replacement = offered.getAndSet(null);
    return replacement == null
        ? 0
        : advance(replacement, log.entries(), stateMachine, status, handed);
  }

  private static long advance(
      StoreReplacement replacement,
      LogReader log,
      StateMachine stateMachine,
      RaftStatus status,
      long handed) {
    var position = replacement.position();
    long index = position.index();
    // A store that is ahead of the WAL would look like lost entries after a crash.
    if (index > Math.max(handed, Math.min(status.commitIndex(), status.durableIndex()))) {
      replacement.isBehind(List.of());
      return 0;
    }
    if (index < log.firstIndex() - 1 || log.termAt(index) != position.term()) {
      replacement.reject("the WAL does not continue the snapshot at " + position);
      return 0;
    }
    List<Entry> entries;
    try {
      entries = index < handed ? log.read(index + 1, handed + 1, BATCH_BYTES) : List.of();
    } catch (UncheckedIOException e) {
      replacement.reject(String.valueOf(e.getMessage()));
      return 0;
    }
    if (index + entries.size() < handed) {
      replacement.isBehind(entries);
      return 0;
    }
    stateMachine.replace(replacement, entries);
    return index;
  }
}
