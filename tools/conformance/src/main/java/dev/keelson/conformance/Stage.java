package dev.keelson.conformance;

import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import java.util.List;

/** The environment of one case. */
public interface Stage {
  /** The store that the case uses. */
  Store store();

  /** The keys the case may use. */
  Keys keys();

  /** All members of the cluster, including that of {@link #store}. */
  List<Store> members();

  /** Restarts the member with its data, and returns a new connection to it. */
  Store restart();

  /** Adds a learner to the member's cluster, and returns a connection to it. */
  Store addLearner();
}
