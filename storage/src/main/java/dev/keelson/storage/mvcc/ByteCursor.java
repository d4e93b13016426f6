package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.InvariantViolation;
import java.util.Objects;

/** Reads an encoding from front to back. Reading past its end means that it is damaged. */
final class ByteCursor {
  private final byte[] source;
  private final int end;
  private int at;

  ByteCursor(byte[] source, int from, int to) {
    Objects.checkFromToIndex(from, to, source.length);
    this.source = source;
    this.at = from;
    this.end = to;
  }

  boolean hasNext() {
    return at < end;
  }

  byte next() {
    if (at >= end) { // not Invariant.check, which would box its arguments for each byte
      throw truncated();
    }
    return source[at++];
  }

  private InvariantViolation truncated() {
    return new InvariantViolation("a stored record is truncated at byte " + at);
  }

  long varint() {
    long value = 0;
    for (int shift = 0; shift < 64 && at < end; shift += 7) {
      byte part = source[at++];
      value |= (part & 0x7fL) << shift;
      if (part >= 0) {
        return value;
      }
    }
    throw at == end
        ? truncated()
        : new InvariantViolation("a stored number is not terminated at byte " + at);
  }

  long fixed64() {
    return (long) fixed32() << Integer.SIZE | Integer.toUnsignedLong(fixed32());
  }

  int fixed32() {
    if (end - at < Integer.BYTES) {
      throw truncated();
    }
    int value = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      value = value << 8 | (source[at++] & 0xff);
    }
    return value;
  }

  /** The next bytes, as a view without a copy. */
  Bytes bytes(long length) {
    if (length < 0 || length > end - at) {
      throw new InvariantViolation("invalid stored field of " + length + " bytes at " + at);
    }
    var view = Bytes.wrap(source, at, (int) length);
    at += (int) length;
    return view;
  }
}
