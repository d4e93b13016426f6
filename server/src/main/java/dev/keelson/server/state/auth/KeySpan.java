package dev.keelson.server.state.auth;

import dev.keelson.raft.Bytes;

/**
 * A span of keys, as requests and permissions name it (AU37). The upper end is exclusive.
 *
 * @param open whether there is no upper end; {@code to} is empty then
 */
record KeySpan(Bytes from, Bytes to, boolean open) {
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);

  /** The span of a request's or permission's key and range end. */
  static KeySpan of(Bytes key, Bytes rangeEnd) {
    if (rangeEnd.equals(ZERO)) {
      return new KeySpan(key, Bytes.EMPTY, true);
    }
    // A range that ends before it begins has no keys; it needs permission for its first.
    return rangeEnd.compareTo(key) > 0
        ? new KeySpan(key, rangeEnd, false)
        : new KeySpan(key, after(key), false);
  }

  /** The smallest key that is greater. */
  private static Bytes after(Bytes key) {
    byte[] next = new byte[key.length() + 1];
    System.arraycopy(key.backingArray(), key.backingOffset(), next, 0, key.length());
    return Bytes.wrap(next);
  }

  /** Whether no key lies between this span and another that begins no earlier. */
  boolean reaches(KeySpan later) {
    return open || later.from.compareTo(to) <= 0;
  }

  boolean contains(KeySpan other) {
    return from.compareTo(other.from) <= 0 && !endsBefore(other);
  }

  private boolean endsBefore(KeySpan other) {
    return !open && (other.open || to.compareTo(other.to) < 0);
  }

  /** The union with a span that begins no earlier and that this one reaches. */
  KeySpan joinedWith(KeySpan later) {
    return endsBefore(later) ? new KeySpan(from, later.to, later.open) : this;
  }
}
