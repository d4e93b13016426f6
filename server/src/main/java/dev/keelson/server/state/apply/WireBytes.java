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
  private static final int ALWAYS_SHARED_BYTES = 8 << 20;

  /** A smaller string is copied faster than its array is found. */
  private static final int MIN_SHARED_BYTES = 1 << 10;

  private WireBytes() {}

  /**
   * Shares the array of a string that fills most of it, such as the value of a single put. Other
   * strings are copied, because they would keep a larger array in memory.
   */
  public static Bytes of(ByteString string) {
    int size = string.size();
    if (size >= MIN_SHARED_BYTES) {
      var shared = SharedArray.of(string);
      int arrayBytes = shared.backingArray().length;
      if (shared.length() == size && (size >= ALWAYS_SHARED_BYTES || size >= arrayBytes / 4 * 3)) {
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
