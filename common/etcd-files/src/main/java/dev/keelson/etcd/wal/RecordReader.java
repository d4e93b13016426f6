package dev.keelson.etcd.wal;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.etcd.wire.Fields;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads the records of one file. After the last one follow zeros, or in the last file of a log what
 * a crash left of a record.
 */
final class RecordReader implements Closeable {
  private static final long LENGTH = (1L << 56) - 1;
  private static final int PADDING_SHIFT = 56;
  private static final int PADDING = 7;
  private static final int SECTOR = 512;

  /** Far above what a server takes in one request. */
  private static final long MAX_RECORD = 512L << 20;

  private final Segment segment;
  private final boolean isLast;
  private final long size;
  private final InputStream in;
  private long position;

  /** Over the data of all records; empty before the first one, which tells where it is. */
  private Optional<RunningCrc> crc;

  /**
   * Opens the file.
   *
   * @param isLast whether it is the log's last one, which a crash may have cut
   * @param crc that of the file before; empty for the first one that is read
   */
  RecordReader(Segment segment, boolean isLast, Optional<RunningCrc> crc) throws IOException {
    this.segment = segment;
    this.isLast = isLast;
    this.crc = crc;
    this.size = Files.size(segment.file());
    this.in = new BufferedInputStream(Files.newInputStream(segment.file()), 1 << 16);
  }

  Optional<RunningCrc> crc() {
    return crc;
  }

  /** The next record; empty at the end. */
  Optional<LogRecord> next() throws IOException {
    byte[] head = read(Long.BYTES);
    long frame =
        head.length < Long.BYTES
            ? 0
            : ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getLong();
    if (frame == 0) {
      return Optional.empty();
    }
    long start = position;
    long length = frame & LENGTH;
    int padding = frame < 0 ? (int) (frame >>> PADDING_SHIFT) & PADDING : 0;
    if (length + padding > size - start) {
      return endOr(isLast, start, length + " bytes, which exceeds the file size");
    }
    if (length > MAX_RECORD) {
      throw broken(start, length + " bytes, which exceeds the limit of " + MAX_RECORD);
    }
    byte[] bytes = read((int) length + padding);
    Optional<LogRecord> record = parse(Arrays.copyOf(bytes, (int) length));
    return record.isPresent() && isIntact(record.get())
        ? record
        : endOr(isLast && hasEmptySector(bytes, start), start, "checksum mismatch");
  }

  private byte[] read(int bytes) throws IOException {
    byte[] read = in.readNBytes(bytes);
    position += read.length;
    return read;
  }

  private static Optional<LogRecord> parse(byte[] bytes) {
    try {
      Fields fields = Fields.parse(bytes);
      return Optional.of(
          new LogRecord((int) fields.number(1), (int) fields.number(2), fields.bytes(3)));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  private boolean isIntact(LogRecord record) {
    if (record.type() == LogRecord.CRC && crc.isEmpty()) {
      crc = Optional.of(new RunningCrc(record.crc()));
    }
    return crc.map(
            sum -> {
              record.data().asReadOnlyByteBufferList().forEach(sum::update);
              return sum.value() == record.crc();
            })
        .orElse(false);
  }

  /** Whether a sector of the record never reached the disk. */
  private static boolean hasEmptySector(byte[] record, long start) {
    var zeros = new byte[SECTOR];
    int from = 0;
    while (from < record.length) {
      int to = (int) Math.min(record.length, from + SECTOR - (start + from) % SECTOR);
      if (Arrays.equals(record, from, to, zeros, 0, to - from)) {
        return true;
      }
      from = to;
    }
    return false;
  }

  private Optional<LogRecord> endOr(boolean isTorn, long start, String reason) throws LogException {
    if (isTorn) {
      return Optional.empty();
    }
    throw broken(start, reason);
  }

  private LogException broken(long start, String reason) {
    return new LogException(segment.file(), "the record at byte " + start + ": " + reason);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
