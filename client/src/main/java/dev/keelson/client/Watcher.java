package dev.keelson.client;

/** A handle to an active watch. */
public interface Watcher extends AutoCloseable {
  /** Cancels the watch. No listener call starts after this method returns. */
  @Override
  void close();
}
