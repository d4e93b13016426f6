package dev.keelson.server.state.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Encodes a message without copying its large values, which the result shares with it. */
final class SharedEncoding {
  private static final int SHARED_ABOVE_BYTES = 64 << 10;
  private static final int BUFFER_BYTES = 256;

  private SharedEncoding() {}

  /** The message as a field of another, tag and length included. */
  static ByteString asField(int number, MessageLite message) {
    int size = CodedOutputStream.computeMessageSize(number, message);
    try {
      if (size <= SHARED_ABOVE_BYTES) {
        byte[] field = new byte[size];
        CodedOutputStream.newInstance(field).writeMessage(number, message);
        return UnsafeByteOperations.unsafeWrap(field);
      }
      var pieces = new Pieces();
      var out = CodedOutputStream.newInstance(pieces, BUFFER_BYTES);
      out.writeMessage(number, message);
      out.flush();
      return pieces.all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Pieces extends OutputStream {
    private ByteString all = ByteString.EMPTY;

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    /** The encoder reuses its buffer. A longer array belongs to a value, and never changes. */
    @Override
    public void write(byte[] array, int offset, int length) {
      all =
          all.concat(
              length > BUFFER_BYTES
                  ? UnsafeByteOperations.unsafeWrap(array, offset, length)
                  : ByteString.copyFrom(array, offset, length));
    }
  }
}
