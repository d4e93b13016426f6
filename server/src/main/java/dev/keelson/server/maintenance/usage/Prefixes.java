package dev.keelson.server.maintenance.usage;

import com.google.protobuf.ByteString;
import dev.keelson.raft.Bytes;
import java.util.Arrays;

/** Splits keys into prefixes at their slashes. */
final class Prefixes {
  /** A longer segment makes no prefix, which keeps responses and cursors small. */
  static final int MAX_SEGMENT_BYTES = 1_024;

  static final int NONE = -1;
  static final Bytes SLASH = Bytes.wrap(new byte[] {'/'});

  private Prefixes() {}

  /** The length of the child prefix that holds the key, or {@link #NONE} for a direct key. */
  static int childLength(Bytes key, int parentLength) {
    int end = Math.min(key.length(), parentLength + MAX_SEGMENT_BYTES);
    for (int at = Math.max(parentLength, 1); at < end; at++) {
      if (key.at(at) == '/') {
        return at + 1;
      }
    }
    return NONE;
  }

  /**
   * The length of the prefix by which load and metrics group a key: its first two segments, as in
   * {@code /registry/pods/}. If the second segment has a dot, the third is included, because
   * Kubernetes stores custom resources under {@code /registry/example.com/widgets/}.
   */
  static int groupLength(Bytes key) {
    int first = childLength(key, 0);
    int second = first == NONE ? NONE : childLength(key, first);
    if (second == NONE) {
      return Math.max(first, 0);
    }
    for (int at = first; at < second; at++) {
      if (key.at(at) == '.') {
        return Math.max(second, childLength(key, second));
      }
    }
    return second;
  }

  static boolean startsWith(Bytes key, Bytes prefix) {
    int length = prefix.length();
    int at = key.backingOffset();
    int from = prefix.backingOffset();
    return key.length() >= length
        && Arrays.equals(
            key.backingArray(), at, at + length, prefix.backingArray(), from, from + length);
  }

  /** A copy of the first bytes. A slice would keep the whole key in memory. */
  static Bytes head(Bytes key, int length) {
    return Bytes.wrap(key.slice(0, Math.min(length, key.length())).toArray());
  }

  static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.backingArray(), bytes.backingOffset(), bytes.length());
  }

  static Bytes bytes(ByteString wire) {
    return Bytes.wrap(wire.toByteArray());
  }
}
