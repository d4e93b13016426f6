package dev.keelson.server.state.apply;

import dev.keelson.storage.mvcc.MvccStore;
import java.util.List;

/**
 * Receives changes of leases in log order. Called on the apply thread, before clients get the
 * answers to these entries.
 */
public interface LeaseListener {
  /** These changes are visible in the store. */
  void changed(List<LeaseChange> changes);

  /** The first entry of a leader's term is applied, and with it all of earlier terms. */
  void termBegan(long term);

  /** A snapshot has replaced all leases. */
  void replaced(MvccStore installed);

  /** Another store has the same leases. */
  void reopened(MvccStore same);
}
