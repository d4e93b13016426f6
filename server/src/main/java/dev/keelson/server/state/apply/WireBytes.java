package dev.keelson.server.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.raft.Bytes;

/** Converts between protobuf's byte strings and {@link Bytes}. */
public final class WireBytes {
  private WireBytes() {}

  /** Copies: protobuf's string may be a slice of a larger, short-lived buffer. */
  public static Bytes of(ByteString string) {
    return string.isEmpty() ? Bytes.EMPTY : Bytes.wrap(string.toByteArray());
  }

  /** Does not copy: both sides are immutable. */
  public static ByteString of(Bytes bytes) {
    return bytes.isEmpty()
        ? ByteString.EMPTY
        : UnsafeByteOperations.unsafeWrap(
            bytes.backingArray(), bytes.backingOffset(), bytes.length());
  }
}
