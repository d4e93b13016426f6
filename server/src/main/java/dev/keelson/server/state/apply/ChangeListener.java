package dev.keelson.server.state.apply;

import dev.keelson.storage.mvcc.AppliedChange;
import java.util.List;

/** Receives applied changes on the apply thread, once readers can see them. Must not block. */
public interface ChangeListener {
  /** The changes of a batch, in order; may be empty. */
  void committed(List<AppliedChange> changes);

  /**
   * The store is at this revision now, and the changes that led to it must be read from history: a
   * snapshot has replaced the store, or a batch had too many changes for memory.
   */
  void replaced(long revision);

  /** Whether anybody waits for the changes. Unlike the other methods, called by any thread. */
  default boolean hasWatchers() {
    return true;
  }
}
