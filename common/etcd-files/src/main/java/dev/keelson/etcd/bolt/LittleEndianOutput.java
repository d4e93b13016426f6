package dev.keelson.etcd.bolt;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Writes numbers and bytes through a buffer, and counts them. */
final class LittleEndianOutput {
  private static final int BUFFER = 64 * 1024;

  private final OutputStream out;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER).order(ByteOrder.LITTLE_ENDIAN);
  private long flushed;

  LittleEndianOutput(OutputStream out) {
    this.out = out;
  }

  long position() {
    return flushed + buffer.position();
  }

  void writeShort(int value) throws IOException {
    reserve(Short.BYTES);
    buffer.putShort((short) value);
  }

  void writeInt(int value) throws IOException {
    reserve(Integer.BYTES);
    buffer.putInt(value);
  }

  void writeLong(long value) throws IOException {
    reserve(Long.BYTES);
    buffer.putLong(value);
  }

  void write(byte[] bytes) throws IOException {
    if (bytes.length > buffer.remaining()) {
      flush();
    }
    if (bytes.length > buffer.remaining()) {
      out.write(bytes);
      flushed += bytes.length;
    } else {
      buffer.put(bytes);
    }
  }

  /** Writes zeros up to this position. */
  void padTo(long end) throws IOException {
    while (position() < end) {
      reserve(1);
      int zeros = (int) Math.min(end - position(), buffer.remaining());
      buffer.put(new byte[zeros]);
    }
  }

  void flush() throws IOException {
    out.write(buffer.array(), 0, buffer.position());
    flushed += buffer.position();
    buffer.clear();
  }

  private void reserve(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      flush();
    }
  }
}
