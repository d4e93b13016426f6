package dev.keelson.client;

import com.google.protobuf.ByteString;

/**
 * A range of keys: a single key, all keys with a prefix, the keys between two keys, all keys from a
 * given key, or all keys.
 *
 * @param key the first key of the range
 * @param end the exclusive end of the range; empty for a single key, or one zero byte for no upper
 *     bound
 */
public record KeyRange(Bytes key, Bytes end) {
  private static final Bytes ZERO = Bytes.of(ByteString.copyFrom(new byte[1]));

  /** Returns the range that contains only the given key. */
  public static KeyRange single(Bytes key) {
    return new KeyRange(key, Bytes.EMPTY);
  }

  /** As {@link #single(Bytes)}, with a UTF-8 key. */
  public static KeyRange single(String key) {
    return single(Bytes.of(key));
  }

  /** Returns the range of all keys with the given prefix. An empty prefix matches all keys. */
  public static KeyRange prefix(Bytes prefix) {
    return prefix.isEmpty() ? all() : new KeyRange(prefix, prefixEnd(prefix));
  }

  /** As {@link #prefix(Bytes)}, with a UTF-8 prefix. */
  public static KeyRange prefix(String prefix) {
    return prefix(Bytes.of(prefix));
  }

  /**
   * Returns the range from {@code first}, inclusive, to {@code end}, exclusive.
   *
   * @throws IllegalArgumentException if {@code first} is not less than {@code end}
   */
  public static KeyRange between(Bytes first, Bytes end) {
    if (first.compareTo(end) >= 0) {
      throw new IllegalArgumentException("empty range: " + first + " is not before " + end);
    }
    return new KeyRange(first, end);
  }

  /** Returns the range of all keys greater than or equal to the given key. */
  public static KeyRange from(Bytes key) {
    return new KeyRange(key, ZERO);
  }

  /** Returns the range of all keys. */
  public static KeyRange all() {
    return new KeyRange(ZERO, ZERO);
  }

  /** Returns whether this range names a single key, which means that its end is empty. */
  public boolean isSingle() {
    return end.isEmpty();
  }

  /** Returns whether the key is in this range. */
  public boolean contains(Bytes candidate) {
    if (isSingle()) {
      return candidate.equals(key);
    }
    return candidate.compareTo(key) >= 0 && (end.equals(ZERO) || candidate.compareTo(end) < 0);
  }

  /** The part of the range after one of its keys. */
  KeyRange after(Bytes last) {
    return new KeyRange(last.plus(ZERO), end);
  }

  boolean isOpen() {
    return end.equals(ZERO);
  }

  /**
   * The end of a prefix's range: its last byte below 0xff is incremented (R3). Open if there is
   * none.
   */
  static Bytes prefixEnd(Bytes prefix) {
    byte[] bytes = prefix.toByteArray();
    for (int i = bytes.length - 1; i >= 0; i--) {
      if (bytes[i] != (byte) 0xff) {
        bytes[i]++;
        return Bytes.of(ByteString.copyFrom(bytes, 0, i + 1));
      }
    }
    return ZERO;
  }
}
