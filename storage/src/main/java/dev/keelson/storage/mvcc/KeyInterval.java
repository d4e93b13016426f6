package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.Optional;

/**
 * The keys {@code [from, to)}. An empty {@code from} is replaced by the smallest key, a zero byte.
 *
 * @param to empty for no upper limit
 */
public record KeyInterval(Bytes from, Bytes to) {
  public static final KeyInterval ALL = new KeyInterval(Bytes.EMPTY, Bytes.EMPTY);

  public KeyInterval {
    from = from.isEmpty() ? ScanBounds.after(from) : from;
  }

  /** The keys that begin with a prefix; all keys for an empty one. */
  public static KeyInterval ofPrefix(Bytes prefix) {
    byte[] end = prefix.toArray();
    for (int i = end.length - 1; i >= 0; i--) {
      if (++end[i] != 0) {
        return new KeyInterval(prefix, Bytes.wrap(end, 0, i + 1));
      }
    }
    return new KeyInterval(prefix, Bytes.EMPTY);
  }

  public boolean contains(Bytes key) {
    return from.compareTo(key) <= 0 && (to.isEmpty() || key.compareTo(to) < 0);
  }

  /** The keys that are in both intervals; empty if there are none. */
  public Optional<KeyInterval> intersection(KeyInterval other) {
    var first = from.compareTo(other.from) >= 0 ? from : other.from;
    var end = to.isEmpty() || (!other.to.isEmpty() && other.to.compareTo(to) < 0) ? other.to : to;
    return Optional.of(new KeyInterval(first, end)).filter(both -> both.contains(first));
  }
}
