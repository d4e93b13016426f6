package dev.keelson.storage.wal;

import dev.keelson.machine.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;

/** A moving window on a file, in one buffer that grows only for a larger record. */
final class SegmentWindow implements AutoCloseable {
  private static final int WINDOW_BYTES = 1 << 18;
  private static final int MIN_WINDOW_BYTES = 1 << 12;

  /**
   * Direct buffers accumulate until a full garbage collection, so they are used only for records
   * that would take much of the heap.
   */
  private static final int MAX_HEAP_BYTES = 8 << 20;

  private final DiskFile file;
  private ByteBuffer buffer;
  private long start;
  private Set<Long> correctedBits = Set.of();

  /** Opens a window of at most this many bytes, fewer if the file is smaller. */
  SegmentWindow(DiskFile file, int windowBytes) throws IOException {
    this.file = file;
    int useful = Math.clamp(file.size(), MIN_WINDOW_BYTES, windowBytes);
    this.buffer = ByteBuffer.allocate(useful).limit(0);
  }

  SegmentWindow(DiskFile file) throws IOException {
    this(file, WINDOW_BYTES);
  }

  /** Presents the bits at these positions inverted. {@link #flip} changes the set. */
  SegmentWindow correcting(Set<Long> bits) {
    correctedBits = bits;
    return this;
  }

  /** Inverts a bit for all later reads, or undoes that. The file is not changed. */
  void flip(long bit) {
    if (!correctedBits.remove(bit)) {
      correctedBits.add(bit);
    }
    flipInBuffer(bit);
  }

  private void flipInBuffer(long bit) {
    long at = bit / Byte.SIZE - start;
    if (at >= 0 && at < buffer.limit()) {
      buffer.put((int) at, (byte) (buffer.get((int) at) ^ (1 << (bit % Byte.SIZE))));
    }
  }

  long size() throws IOException {
    return file.size();
  }

  /**
   * The file's bytes from this offset on, at least as many as requested, between the buffer's
   * position and limit. Valid until the next call.
   *
   * @throws EOFException if the file has fewer
   */
  ByteBuffer at(long offset, int bytes) throws IOException {
    if (offset < start || offset + bytes > start + buffer.limit()) {
      load(offset, bytes);
    }
    return buffer.position((int) (offset - start));
  }

  /** Discards the buffer: the file may have changed since. */
  void forget() {
    buffer.limit(0);
  }

  private void load(long offset, int bytes) throws IOException {
    if (bytes > buffer.capacity()) {
      buffer =
          bytes > MAX_HEAP_BYTES ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes);
    }
    buffer.clear();
    start = offset;
    int read = file.read(buffer, offset);
    buffer.flip();
    correctedBits.forEach(this::flipInBuffer);
    if (read < bytes) {
      throw new EOFException(
          "unexpected end of file while reading " + bytes + " bytes at offset " + offset);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
