package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;

/**
 * A range as the engine scans it.
 *
 * @param to exclusive; empty for no bound
 */
record ScanBounds(Bytes from, Bytes to) {

  /** Whether the range can have no key (R4). An engine would take some of these for an open end. */
  static boolean isEmpty(KeyRange range) {
    return range instanceof KeyRange.HalfOpen(var from, var to) && from.compareTo(to) >= 0;
  }

  static ScanBounds latest(KeyRange range) {
    return switch (range) {
      case KeyRange.Single(var key) -> new ScanBounds(key, after(key));
      case KeyRange.HalfOpen(var from, var to) -> new ScanBounds(from, to);
      case KeyRange.From(var from) -> new ScanBounds(from, Bytes.EMPTY);
    };
  }

  static ScanBounds history(KeyRange range) {
    var bounds = latest(range);
    return new ScanBounds(
        Bytes.wrap(KeyCodec.historyBound(bounds.from)),
        Bytes.wrap(KeyCodec.historyBound(bounds.to)));
  }

  /** The inverse of {@link #latest}. */
  static KeyRange between(Bytes from, Bytes to) {
    return to.isEmpty() ? new KeyRange.From(from) : new KeyRange.HalfOpen(from, to);
  }

  /** The part of a range that begins with one of its keys. */
  static KeyRange from(Bytes key, KeyRange range) {
    return between(key, latest(range).to());
  }

  /** The least greater key. */
  static Bytes after(Bytes key) {
    byte[] next = new byte[key.length() + 1];
    System.arraycopy(key.backingArray(), key.backingOffset(), next, 0, key.length());
    return Bytes.wrap(next);
  }

  boolean contains(Bytes key) {
    return from.compareTo(key) <= 0 && (to.isEmpty() || key.compareTo(to) < 0);
  }
}
