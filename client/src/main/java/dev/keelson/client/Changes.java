package dev.keelson.client;

import java.util.List;

/**
 * All changes to the watched keys at one revision.
 *
 * @param revision the revision of the changes
 * @param changes the changes in the order in which they were applied; never empty
 */
public record Changes(long revision, List<Change> changes) {
  /** Creates an instance with an immutable copy of the changes. */
  public Changes {
    changes = List.copyOf(changes);
  }
}
