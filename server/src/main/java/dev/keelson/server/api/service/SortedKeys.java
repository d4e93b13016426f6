package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import java.util.TreeSet;

/** A set of keys that can be asked for its smallest key from some point on. */
final class SortedKeys {
  private final TreeSet<ByteString> keys = new TreeSet<>(SortedKeys::compare);

  /** False if it is there already. */
  boolean add(ByteString key) {
    return keys.add(key);
  }

  int size() {
    return keys.size();
  }

  Iterable<ByteString> ascending() {
    return keys;
  }

  boolean intersects(SortedKeys other) {
    if (other.size() < size()) {
      return other.intersects(this);
    }
    return keys.stream().anyMatch(other.keys::contains);
  }

  /** Whether a key lies in {@code [from, to)}. */
  boolean hasKeyIn(ByteString from, ByteString to) {
    var first = keys.ceiling(from);
    return first != null && compare(first, to) < 0;
  }

  /** Both sets as one; neither may be used any more. */
  SortedKeys join(SortedKeys other) {
    if (other.size() > size()) {
      return other.join(this);
    }
    keys.addAll(other.keys);
    return this;
  }

  /** Protobuf's comparator makes several calls for each byte of a common prefix. */
  private static int compare(ByteString first, ByteString second) {
    int at = first.asReadOnlyByteBuffer().mismatch(second.asReadOnlyByteBuffer());
    return at < 0 || at == Math.min(first.size(), second.size())
        ? Integer.compare(first.size(), second.size())
        : Byte.compareUnsigned(first.byteAt(at), second.byteAt(at));
  }
}
