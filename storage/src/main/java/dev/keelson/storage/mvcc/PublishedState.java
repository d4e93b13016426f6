package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.EngineSnapshot;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The state of the store after a batch, shared by all readers until the next one. One engine
 * snapshot for each batch rather than for each read: so reads take no lock in the engine.
 */
final class PublishedState {
  private final StoreState state;
  private final EngineSnapshot snapshot;

  // One use for the store while this is the newest state, and one for each open view.
  private final AtomicInteger users = new AtomicInteger(1);

  PublishedState(StoreState state, EngineSnapshot snapshot) {
    this.state = state;
    this.snapshot = snapshot;
  }

  StoreState state() {
    return state;
  }

  EngineSnapshot snapshot() {
    return snapshot;
  }

  /** Adds a use; false if the state was released already, since there is a newer one. */
  boolean acquire() {
    int count = users.get();
    while (count > 0) {
      if (users.compareAndSet(count, count + 1)) {
        return true;
      }
      count = users.get();
    }
    return false;
  }

  void release() {
    if (users.decrementAndGet() == 0) {
      snapshot.close();
    }
  }
}
