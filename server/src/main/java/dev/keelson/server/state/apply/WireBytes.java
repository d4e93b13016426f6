package dev.keelson.server.state.apply;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.raft.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Converts between protobuf's byte strings and {@link Bytes}. */
public final class WireBytes {
  /** From this size on, a copy costs more memory than the rest of the buffer is likely to. */
  private static final int SHARED_BYTES = 8 << 20;

  private WireBytes() {}

  /** Copies all but huge strings: protobuf's may be a slice of a larger, short-lived buffer. */
  public static Bytes of(ByteString string) {
    if (string.size() >= SHARED_BYTES) {
      var shared = SharedArray.of(string);
      if (shared.length() == string.size()) {
        return shared;
      }
    }
    return string.isEmpty() ? Bytes.EMPTY : Bytes.wrap(string.toByteArray());
  }

  /** Does not copy: both sides are immutable. */
  public static ByteString of(Bytes bytes) {
    return bytes.isEmpty()
        ? ByteString.EMPTY
        : UnsafeByteOperations.unsafeWrap(
            bytes.backingArray(), bytes.backingOffset(), bytes.length());
  }

  /** Receives the array behind a string, which protobuf reveals only by writing it. */
  private static final class SharedArray extends ByteOutput {
    private Bytes last = Bytes.EMPTY;

    /** Shorter than the string if that is not backed by one array. */
    static Bytes of(ByteString string) {
      var output = new SharedArray();
      try {
        UnsafeByteOperations.unsafeWriteTo(string, output);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return output.last;
    }

    @Override
    public void writeLazy(byte[] array, int offset, int length) {
      last = Bytes.wrap(array, offset, length);
    }

    @Override
    public void writeLazy(ByteBuffer buffer) {}

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] array, int offset, int length) {}

    @Override
    public void write(ByteBuffer buffer) {}
  }
}
