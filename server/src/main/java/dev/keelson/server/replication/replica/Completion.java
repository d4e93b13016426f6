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

  /**
   * Whether a command that a leader has lost may be proposed again. It can then follow newer
   * commands, which is safe only while its client waits for the result.
   */
  default boolean allowsResend() {
    return false;
  }
}
