package dev.keelson.server.replication.replica;

import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import java.util.List;

/**
 * The log as the replica thread uses it; its own thread answers with {@link
 * ReplicaInbox#persisted}. No method blocks for long.
 */
public interface ReplicaLog {
  void append(long sequence, List<Entry> entries, HardState hardState, boolean mustSync);

  /** A snapshot took the place of all entries up to the position; durable when this returns. */
  void resetTo(LogPosition position);

  /** Entries up to this index are not needed any more. */
  void release(long upToIndex);

  /**
   * As {@link #release}, and deletes the segments before a {@link #roll} even if they are empty.
   */
  void discard(long upToIndex);

  /** Continues in a new segment. */
  void roll();

  /** Everything that was appended. */
  LogReader entries();

  /** How long the writer has been at what it is doing; 0 if it does nothing. */
  long busyNanos();

  /** Of the entries appended since the start. */
  long averageEntryBytes();
}
