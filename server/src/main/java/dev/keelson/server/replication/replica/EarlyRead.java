package dev.keelson.server.replication.replica;

import dev.keelson.raft.Entry;
import java.util.List;

/**
 * A linearizable read that need not wait for a slow apply, because it can tell from the entries
 * whether they affect its result. Exactly one of the two methods is called.
 */
public interface EarlyRead extends Completion<Long> {
  /**
   * The read index is confirmed, but the store has not reached it. Must not block or throw.
   *
   * @param unapplied includes every entry up to the read index that may not be applied yet
   */
  void completeEarly(List<Entry> unapplied);
}
