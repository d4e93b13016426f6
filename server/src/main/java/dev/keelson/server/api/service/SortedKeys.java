package dev.keelson.server.api.service;

import java.util.Arrays;
import java.util.TreeSet;

/** A set of keys that can be asked for its smallest key from some point on. */
final class SortedKeys {
  private final TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);

  /** False if it is there already. */
  boolean add(byte[] key) {
    return keys.add(key);
  }

  int size() {
    return keys.size();
  }

  Iterable<byte[]> ascending() {
    return keys;
  }

  boolean intersects(SortedKeys other) {
    if (other.size() < size()) {
      return other.intersects(this);
    }
    return keys.stream().anyMatch(other.keys::contains);
  }

  /** Whether a key lies in {@code [from, to)}. */
  boolean hasKeyIn(byte[] from, byte[] to) {
    var first = keys.ceiling(from);
    return first != null && Arrays.compareUnsigned(first, to) < 0;
  }

  /** Both sets as one; neither may be used any more. */
  SortedKeys join(SortedKeys other) {
    if (other.size() > size()) {
      return other.join(this);
    }
    keys.addAll(other.keys);
    return this;
  }
}
