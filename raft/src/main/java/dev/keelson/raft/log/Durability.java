package dev.keelson.raft.log;

import dev.keelson.raft.Invariant;
import java.util.ArrayDeque;

/**
 * Which appends were passed to storage, and what of the present log is durable. Storage works in
 * the order of sequences, so an answer covers everything before it.
 *
 * <p>An entry that was replaced while it was being written must never be taken for its successor at
 * the same index: each truncation therefore lowers what the appends under way will have made
 * durable once they are.
 */
public final class Durability {
  private static final class Pending {
    final long sequence;
    long lastIndex;

    Pending(long sequence, long lastIndex) {
      this.sequence = sequence;
      this.lastIndex = lastIndex;
    }
  }

  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private long lastSequence;
  private long persistedSequence;
  private long entrySequence;
  private long ballotSequence;
  private long durableIndex;

  public Durability(long durableIndex) {
    this.durableIndex = durableIndex;
  }

  /** The end of the durable part of the present log. */
  public long durableIndex() {
    return durableIndex;
  }

  /** This step's append carries entries. */
  void entriesAdded() {
    entrySequence = lastSequence + 1;
  }

  /** This step's append carries a new term or vote. */
  public void ballotChanged() {
    ballotSequence = lastSequence + 1;
  }

  /** Whether this step must emit an append that is synced. */
  public boolean isAppendDue() {
    return promiseSequence() > lastSequence;
  }

  /** The append that must be durable before this member promises anything about its log or vote. */
  public long promiseSequence() {
    return Math.max(entrySequence, ballotSequence);
  }

  /** The append that must be durable before this member sends its term in a message. */
  public long ballotSequence() {
    return ballotSequence;
  }

  /** Whether the present term and vote are durable. */
  public boolean isBallotDurable() {
    return isPersisted(ballotSequence);
  }

  public boolean isPersisted(long sequence) {
    return sequence <= persistedSequence;
  }

  /** Numbers the append that is emitted now, with which the log ends at the index. */
  public long emitted(long lastIndex, boolean mustSync) {
    lastSequence++;
    if (mustSync) {
      pending.addLast(new Pending(lastSequence, lastIndex));
    }
    return lastSequence;
  }

  public void persisted(long sequence) {
    Invariant.check(
        sequence <= lastSequence,
        "append %d was reported as persisted, but only %d were issued",
        sequence,
        lastSequence);
    persistedSequence = Math.max(persistedSequence, sequence);
    while (!pending.isEmpty() && pending.getFirst().sequence <= sequence) {
      durableIndex = Math.max(durableIndex, pending.removeFirst().lastIndex);
    }
  }

  void truncateFrom(long index) {
    long kept = index - 1;
    durableIndex = Math.min(durableIndex, kept);
    for (var append : pending) {
      append.lastIndex = Math.min(append.lastIndex, kept);
    }
  }

  /** A snapshot replaced the log. What the appends under way still write does not matter. */
  void resetTo(long index) {
    truncateFrom(index + 1);
    durableIndex = index;
  }
}
