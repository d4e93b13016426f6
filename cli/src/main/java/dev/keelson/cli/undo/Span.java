package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;

/**
 * A range of keys, as the API writes it.
 *
 * @param end empty for a single key
 */
record Span(ByteString key, ByteString end) {
  /** As the key it means the first key; as the end it means no end. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  static Span of(ByteString key) {
    return new Span(key, ByteString.EMPTY);
  }

  /** Includes both keys. */
  static Span between(ByteString first, ByteString last) {
    return first.equals(last) ? of(first) : new Span(first, after(last));
  }

  static Span prefix(ByteString prefix) {
    for (int last = prefix.size() - 1; last >= 0; last--) {
      byte next = (byte) (prefix.byteAt(last) + 1);
      if (next != 0) {
        var end = prefix.substring(0, last).concat(ByteString.copyFrom(new byte[] {next}));
        return new Span(prefix, end);
      }
    }
    return new Span(prefix.isEmpty() ? ZERO : prefix, ZERO);
  }

  /** The first possible key after this one. */
  static ByteString after(ByteString key) {
    return key.concat(ZERO);
  }

  boolean contains(ByteString other) {
    return end.isEmpty()
        ? key.equals(other)
        : Version.KEY_ORDER.compare(key, other) <= 0
            && (end.equals(ZERO) || Version.KEY_ORDER.compare(other, end) < 0);
  }
}
