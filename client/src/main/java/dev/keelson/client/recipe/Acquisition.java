package dev.keelson.client.recipe;

import dev.keelson.client.Deadline;
import java.util.Optional;

/** How a recipe obtains an ownership: on a given session, or on a lease of its own. */
@FunctionalInterface
interface Acquisition {
  /** Returns empty if the deadline passes first. */
  Optional<Ownership> enter(Deadline deadline) throws InterruptedException;

  default Ownership await() throws InterruptedException {
    return enter(Deadline.never()).orElseThrow();
  }
}
