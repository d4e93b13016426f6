package dev.keelson.server.maintenance.usage;

import dev.keelson.storage.mvcc.ReadView;

/**
 * The store's counters at one moment.
 *
 * @param removedBytes all bytes that compactions have removed so far
 */
record StoreMark(long nanos, long revision, long storedBytes, long removedBytes) {
  static StoreMark of(ReadView view, long nanos) {
    var sizes = view.content().sizes();
    long removed = sizes.removedBytes();
    return new StoreMark(nanos, view.revision(), sizes.writtenBytes() - removed, removed);
  }

  boolean hasSameContent(StoreMark other) {
    return revision == other.revision && removedBytes == other.removedBytes;
  }

  /** How much the store has grown or shrunk, as a share of its earlier size. */
  double changeSince(StoreMark earlier) {
    return (double) Math.abs(storedBytes - earlier.storedBytes) / Math.max(1, earlier.storedBytes);
  }

  /** All bytes that were ever written. */
  long writtenBytes() {
    return storedBytes + removedBytes;
  }
}
