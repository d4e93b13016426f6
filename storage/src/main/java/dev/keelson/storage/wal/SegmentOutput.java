package dev.keelson.storage.wal;

import dev.keelson.machine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes to a segment's file. Gathers bytes in one buffer, so that a batch is one write, and writes
 * zeros ahead, so that a sync need not change the file's size. Confined to the writer.
 */
final class SegmentOutput implements AutoCloseable {
  private final DiskFile file;
  private final ByteBuffer buffer;
  private final ByteBuffer zeros;
  private final WalConfig config;
  private final long start;
  private long syncs;
  private long flushedEnd;
  private long allocatedEnd;

  /** Continues at this offset of a file that has only zeros from there on. */
  SegmentOutput(DiskFile file, long end, WriteBuffers buffers, WalConfig config)
      throws IOException {
    this.file = file;
    this.buffer = buffers.batch();
    this.zeros = buffers.zeros();
    this.config = config;
    this.start = end;
    this.flushedEnd = end;
    this.allocatedEnd = file.size();
    clearBuffer();
  }

  /**
   * A full buffer ends with a sector, so that no sector is ever written with half of its record.
   */
  private void clearBuffer() {
    buffer
        .clear()
        .limit(
            buffer.capacity()
                - (int) ((flushedEnd + buffer.capacity()) % RecordReader.SECTOR_BYTES));
  }

  long end() {
    return flushedEnd + buffer.position();
  }

  void put(byte[] array, int offset, int length) throws IOException {
    int from = offset;
    int rest = length;
    while (rest > 0) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      int count = Math.min(rest, buffer.remaining());
      buffer.put(array, from, count);
      from += count;
      rest -= count;
    }
  }

  void putZeros(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      buffer.put((byte) 0);
    }
  }

  void flush() throws IOException {
    if (buffer.position() == 0) {
      return;
    }
    buffer.flip();
    long end = flushedEnd + buffer.limit();
    file.write(buffer, flushedEnd);
    flushedEnd = end;
    clearBuffer();
    if (end > allocatedEnd) {
      allocatedEnd = end;
      if (!hasLargeSyncs()) {
        allocate();
      }
    }
  }

  /** Zeros would double such writes, which costs more than changing the file's size. */
  boolean hasLargeSyncs() {
    return (end() - start) / (syncs + 1) >= config.allocationBytes() / 4;
  }

  /** Writes the next step of zeros, up to the segment's maximum. */
  void allocate() throws IOException {
    long step = config.allocationBytes();
    long target = Math.min((allocatedEnd / step + 1) * step, config.segmentBytes());
    while (allocatedEnd < target) {
      int count = (int) Math.min(zeros.capacity(), target - allocatedEnd);
      file.preallocate(zeros.limit(count).position(0), allocatedEnd);
      allocatedEnd += count;
    }
  }

  void sync() throws IOException {
    flush();
    file.syncData();
    syncs++;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** The buffers that successive outputs of one writer share. */
  record WriteBuffers(ByteBuffer batch, ByteBuffer zeros) {
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final int MAX_ZERO_BYTES = 1 << 17;

    /** Allocates no more than the configured sizes can use. */
    static WriteBuffers allocate(WalConfig config) {
      return new WriteBuffers(
          ByteBuffer.allocateDirect(Math.min(MAX_BATCH_BYTES, config.segmentBytes())),
          ByteBuffer.allocateDirect(Math.min(MAX_ZERO_BYTES, config.allocationBytes())));
    }
  }
}
