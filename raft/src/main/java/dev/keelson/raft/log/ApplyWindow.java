package dev.keelson.raft.log;

import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.RaftConfig;
import java.util.ArrayDeque;
import java.util.List;

/**
 * What the state machine was given to apply, and what it has applied. A committed command is
 * durable on a majority, so it need not wait for this member's own log (DU-apply, ADR 29). Its
 * payload counts against the bound until it is both applied and durable.
 */
public final class ApplyWindow {
  private record Batch(long lastIndex, long bytes) {}

  /** Applying an entry takes several times its size, so nothing waits behind one this large. */
  private static final long LARGE_BATCH_BYTES = 16L << 20;

  /** Entries that are not durable get only a part of the bound, which leaves some for the rest. */
  private static final int LEAD_SHARE = 4;

  private final long maxBytes;
  private final ArrayDeque<Batch> outstanding = new ArrayDeque<>();
  private final ArrayDeque<Batch> lead = new ArrayDeque<>();
  private long outstandingBytes;
  private long leadBytes;
  private long waitingChange;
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
    long durable = log.durableIndex();
    while (!lead.isEmpty() && lead.getFirst().lastIndex() <= durable) {
      leadBytes -= lead.removeFirst().bytes();
    }
    boolean mayLead =
        log.durability().isBallotDurable()
            && waitingChange <= durable
            && leadBytes < maxBytes / LEAD_SHARE;
    long end = mayLead ? log.commit() : Math.min(log.commit(), durable);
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
    int count = 0;
    long bytes = 0;
    long ahead = 0;
    for (var entry : entries) {
      if (entry.index() > durable) {
        if (entry.type() == EntryType.CONFIGURATION) {
          waitingChange = entry.index();
          break; // it can stop the member, or make it the only voter
        }
        ahead += entry.bytesInFlight();
      }
      count++;
      bytes += entry.payload().length();
    }
    if (count == 0) {
      return List.of();
    }
    handedIndex += count;
    outstanding.addLast(new Batch(handedIndex, bytes));
    outstandingBytes += bytes;
    if (ahead > 0) {
      lead.addLast(new Batch(handedIndex, ahead));
      leadBytes += ahead;
    }
    return count == entries.size() ? entries : entries.subList(0, count);
  }

  private boolean isFull() {
    return !outstanding.isEmpty()
        && (outstandingBytes + leadBytes >= maxBytes
            || outstanding.size() >= RaftConfig.MAX_APPLY_BATCHES
            || outstanding.getLast().bytes() > LARGE_BATCH_BYTES);
  }

  /** The state machine was replaced by that of a snapshot. */
  public void resetTo(long index) {
    outstanding.clear();
    outstandingBytes = 0;
    lead.clear();
    leadBytes = 0;
    handedIndex = index;
    appliedIndex = index;
  }
}
