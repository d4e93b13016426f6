package dev.keelson.etcd.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.keelson.etcd.wire.Fields;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/** Writes a log as etcd does, for what no sample has. */
public final class LogFiles {
  private final Path folder;
  private final CRC32C crc = new CRC32C();
  private final ByteArrayOutputStream content = new ByteArrayOutputStream();
  private int sequence;
  private long firstIndex;

  public LogFiles(Path folder) throws IOException {
    this.folder = folder;
    record(LogRecord.CRC, new byte[0]);
  }

  /** Ends the file, and begins the next one. */
  void cut(long nextIndex) throws IOException {
    write(0);
    content.reset();
    sequence++;
    firstIndex = nextIndex;
    record(LogRecord.CRC, new byte[0]);
  }

  /** Writes the current file with so many zeros behind the records. */
  public Path write(int zeros) throws IOException {
    Path file = folder.resolve("%016x-%016x.wal".formatted(sequence, firstIndex));
    Files.write(file, content.toByteArray());
    return Files.write(file, new byte[zeros], StandardOpenOption.APPEND);
  }

  public void entry(long term, long index, String data) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = CodedOutputStream.newInstance(bytes);
    out.writeUInt64(2, term);
    out.writeUInt64(3, index);
    out.writeBytes(4, ByteString.copyFromUtf8(data));
    out.flush();
    record(LogRecord.ENTRY, bytes.toByteArray());
  }

  /** Records a snapshot that the member took or received. */
  public void snapshot(long term, long index) throws IOException {
    record(LogRecord.SNAPSHOT, Fields.encode(index, term));
  }

  public void commit(long index) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = CodedOutputStream.newInstance(bytes);
    out.writeUInt64(3, index);
    out.flush();
    record(LogRecord.STATE, bytes.toByteArray());
  }

  /** Adds any record, with its sum. */
  public void record(int type, byte[] data) throws IOException {
    crc.update(data);
    var record = new ByteArrayOutputStream();
    var out = CodedOutputStream.newInstance(record);
    out.writeInt64(1, type);
    out.writeUInt32(2, (int) crc.getValue());
    if (data.length > 0) {
      out.writeByteArray(3, data);
    }
    out.flush();
    long padding = (8L - record.size() % 8) % 8;
    long length = record.size() | (padding == 0 ? 0 : (0x80 | padding) << 56);
    var frame = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(length);
    content.write(frame.array());
    record.writeTo(content);
    content.write(new byte[(int) padding]);
  }

  int bytes() {
    return content.size();
  }

  static String text(LogEntry entry) {
    return entry.index() + ":" + new String(entry.data().toByteArray(), StandardCharsets.UTF_8);
  }
}
