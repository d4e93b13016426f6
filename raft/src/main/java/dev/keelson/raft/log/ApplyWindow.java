package dev.keelson.raft.log;

import dev.keelson.raft.Entry;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.RaftConfig;
import java.util.ArrayDeque;
import java.util.List;

/**
 * What the state machine was given to apply, and what it has applied. Only entries that are
 * committed and durable on this member are passed on: a state machine ahead of its own log could
 * not be recovered by replay (DU-apply). The outstanding payload and batches are bounded.
 */
public final class ApplyWindow {
  private record Batch(long lastIndex, long bytes) {}

  /** Applying an entry takes several times its size, so nothing waits behind one this large. */
  private static final long LARGE_BATCH_BYTES = 16L << 20;

  private final long maxBytes;
  private final ArrayDeque<Batch> outstanding = new ArrayDeque<>();
  private long outstandingBytes;
  private long handedIndex;
  private long appliedIndex;

  public ApplyWindow(long appliedIndex, long maxBytes) {
    this.handedIndex = appliedIndex;
    this.appliedIndex = appliedIndex;
    this.maxBytes = maxBytes;
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  public void applied(long index) {
    Invariant.check(
        index <= handedIndex,
        "applied index %d exceeds the last index passed to the state machine, %d",
        index,
        handedIndex);
    appliedIndex = Math.max(appliedIndex, index);
    while (!outstanding.isEmpty() && outstanding.getFirst().lastIndex() <= index) {
      outstandingBytes -= outstanding.removeFirst().bytes();
    }
  }

  /** The entries to apply now; may be none. One batch a step, so that no step reads for long. */
  public List<Entry> take(RaftLog log) {
    long end = Math.min(log.commit(), log.durableIndex());
    if (handedIndex >= end || isFull()) {
      return List.of();
    }
    long limit = Math.min(maxBytes - outstandingBytes, Math.max(1, maxBytes / 16));
    var entries = log.read(handedIndex + 1, end + 1, limit);
    Invariant.check(
        entries.getFirst().index() == handedIndex + 1,
        "storage returned entry %d instead of %d",
        entries.getFirst().index(),
        handedIndex + 1);
    long bytes = 0;
    for (var entry : entries) {
      bytes += entry.payload().length();
    }
    handedIndex = entries.getLast().index();
    outstanding.addLast(new Batch(handedIndex, bytes));
    outstandingBytes += bytes;
    return entries;
  }

  private boolean isFull() {
    return !outstanding.isEmpty()
        && (outstandingBytes >= maxBytes
            || outstanding.size() >= RaftConfig.MAX_APPLY_BATCHES
            || outstanding.getLast().bytes() > LARGE_BATCH_BYTES);
  }

  /** The state machine was replaced by that of a snapshot. */
  public void resetTo(long index) {
    outstanding.clear();
    outstandingBytes = 0;
    handedIndex = index;
    appliedIndex = index;
  }
}
