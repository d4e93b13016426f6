package dev.keelson.server.replication.replica;

/**
 * Average size of the latest entries: an import of large values must not be judged by a year of
 * small ones. For one thread.
 */
final class EntrySizes {
  private static final long WINDOW = 100_000;

  private long entries = 1;
  private long bytes;

  void add(long addedEntries, long addedBytes) {
    entries += addedEntries;
    bytes += addedBytes;
    if (entries > WINDOW) {
      entries /= 2;
      bytes /= 2;
    }
  }

  /** On average; 0 if there were none. */
  long average() {
    return bytes / entries;
  }
}
