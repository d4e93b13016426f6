package dev.keelson.client;

/** A handle to an active watch. */
public interface Watcher extends AutoCloseable {
  /** Returns whether the watch has been waiting for a connection for more than two seconds. */
  default boolean isInOutage() {
    return false;
  }

  /**
   * Cancels the watch. No listener call starts after this method returns. Does not wait for the
   * cluster.
   */
  @Override
  void close();
}
