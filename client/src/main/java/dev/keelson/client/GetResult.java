package dev.keelson.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a {@link Get}. All key-value pairs are from the same revision.
 *
 * @param revision the revision of the store at the time of the read
 * @param keyValues the key-value pairs that were read
 * @param more whether the limit excluded some keys
 * @param count the number of keys in the range, regardless of the limit
 */
public record GetResult(long revision, List<KeyValue> keyValues, boolean more, long count) {
  /** Creates an instance with an immutable copy of the key-value pairs. */
  public GetResult {
    keyValues = List.copyOf(keyValues);
  }

  /** Returns the first key-value pair, or an empty optional if none was read. */
  public Optional<KeyValue> first() {
    return keyValues.isEmpty() ? Optional.empty() : Optional.of(keyValues.get(0));
  }
}
