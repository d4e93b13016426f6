package dev.keelson.server.state.auth;

import dev.keelson.raft.Bytes;
import java.util.Comparator;

/**
 * The right to read or write a span of keys. The keys are its identity: a second grant for the same
 * keys replaces the first (AU18).
 *
 * @param rangeEnd empty for the key alone, a zero byte for all keys from it on
 */
public record Permission(Kind kind, Bytes key, Bytes rangeEnd) {
  static final Comparator<Permission> ORDER =
      Comparator.comparing(Permission::key).thenComparing(Permission::rangeEnd);

  /** Kinds of permission. Writing does not include reading (AU36). */
  public enum Kind {
    READ,
    WRITE,
    READWRITE;

    boolean reads() {
      return this != WRITE;
    }

    boolean writes() {
      return this != READ;
    }
  }

  /** Whether the key is one of its keys. */
  public boolean covers(Bytes candidate) {
    return KeySpan.of(key, rangeEnd).contains(KeySpan.of(candidate, Bytes.EMPTY));
  }

  boolean hasKeysOf(Bytes otherKey, Bytes otherEnd) {
    return key.equals(otherKey) && rangeEnd.equals(otherEnd);
  }
}
