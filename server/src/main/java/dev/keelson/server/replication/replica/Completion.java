package dev.keelson.server.replication.replica;

/** Waits for an outcome. */
@FunctionalInterface
public interface Completion<T> {
  /** Hears the outcome, exactly once, on whatever thread found it. Must not block or throw. */
  void complete(Outcome<T> outcome);

  /** The caller has given up: what is not under way yet need not be done. Thread-safe. */
  default boolean isCancelled() {
    return false;
  }
}
