package dev.keelson.server.state.apply;

import dev.keelson.storage.mvcc.AppliedChange;
import java.util.List;

/** Receives applied changes on the apply thread, once readers can see them. Must not block. */
public interface ChangeListener {
  /** The changes of a batch, in order; may be empty. */
  void committed(List<AppliedChange> changes);

  /** A snapshot has replaced the whole store, which is at this revision now. */
  void replaced(long revision);
}
