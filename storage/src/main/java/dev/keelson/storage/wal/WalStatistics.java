package dev.keelson.storage.wal;

/** Receives the durations of the log's work, on the {@code keelson-wal} thread. */
@FunctionalInterface
public interface WalStatistics {
  /**
   * A batch was synced.
   *
   * @param syncNanos from the call of fdatasync to its return
   * @param appends appends in the batch
   * @param payloadBytes bytes of their entries' payloads
   */
  void batchSynced(long syncNanos, int appends, long payloadBytes);
}
