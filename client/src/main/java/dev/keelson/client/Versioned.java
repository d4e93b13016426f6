package dev.keelson.client;

/**
 * A decoded value with the key-value pair that it was read from, for conditional writes.
 *
 * @param <V> the type of the value
 * @param stored the key, its encoded value and its revisions
 * @param value the decoded value
 */
public record Versioned<V>(KeyValue stored, V value) {
  /** Returns the revision at which the value was written. */
  public long revision() {
    return stored.modRevision();
  }

  /** Returns a transaction condition that holds if the key has not been modified since. */
  public Condition isUnchanged() {
    return Condition.on(stored.key()).isStill(stored);
  }
}
