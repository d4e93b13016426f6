package dev.keelson.server.replication.replica;

import dev.keelson.raft.Entry;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.List;
import java.util.function.Consumer;

/** A store that is to replace the member's own. One method is called for each offer. */
public interface StoreReplacement {
  /** The last entry that it has applied. */
  LogPosition position();

  /** It must apply these entries first; none while it is ahead of the log. Must not block. */
  void isBehind(List<Entry> entries);

  /** The log cannot continue it. Must not block. */
  void reject(String reason);

  /**
   * Applies these entries, and takes the place of the live store. Apply thread only.
   *
   * @param annotate adds records to its last batch
   * @return false if the live store stays
   */
  boolean install(List<Entry> entries, Consumer<MvccStore> annotate);
}
