package dev.keelson.client;

import java.util.List;

/**
 * The result of a {@link Delete}.
 *
 * @param revision the revision of the store after the operation
 * @param deleted the number of deleted keys
 * @param previous the deleted key-value pairs if {@link Delete#withPrevious()} was set, otherwise
 *     an empty list
 */
public record DeleteResult(long revision, long deleted, List<KeyValue> previous) {
  /** Creates an instance with an immutable copy of the deleted key-value pairs. */
  public DeleteResult {
    previous = List.copyOf(previous);
  }
}
