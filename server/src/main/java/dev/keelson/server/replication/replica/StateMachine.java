package dev.keelson.server.replication.replica;

import dev.keelson.raft.Entry;
import dev.keelson.raft.SnapshotDescriptor;
import java.util.List;

/**
 * The state machine as the replica thread uses it; its own thread answers with {@link
 * ReplicaInbox#applied}. No method blocks for long.
 */
public interface StateMachine {
  void apply(List<Entry> committed);

  /** A count that keeps changing while a long command makes progress. */
  default long steps() {
    return 0;
  }

  /** The entry that is being applied, which may be ahead of the last one that was reported. */
  default long runningIndex() {
    return 0;
  }

  /** Whether a watcher on this member waits for changes. */
  default boolean isWatched() {
    return true;
  }

  /** Whether it has failed to read its store, and keeps the entries until that is repaired. */
  default boolean isStopped() {
    return false;
  }

  /**
   * Switches to another store, after all entries that it was given.
   *
   * @param entries those that the replacement lacks
   */
  void replace(StoreReplacement replacement, List<Entry> entries);

  /** Answered with {@link ReplicaInbox#snapshotInstalled}. */
  void install(SnapshotDescriptor snapshot);

  /** The snapshot that has arrived last will not be installed: another one may come. */
  void decline();
}
