package dev.keelson.storage.wal;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Records how far the WAL is synced, in a file of its own, so that corruption of the WAL's end
 * cannot also destroy the evidence (ADR 33). The file may be behind, but is never ahead. One thread
 * records, and another may sync.
 */
final class SyncedEnd implements AutoCloseable {
  static final String FILE_NAME = "SYNCED";

  private static final int FORMAT = 1;

  /** The format, the cluster ID, the member ID, the sequence and the offset. A CRC32C follows. */
  private static final int CONTENT_BYTES = Integer.BYTES + 4 * Long.BYTES;

  private static final int BYTES = CONTENT_BYTES + Integer.BYTES;

  private final DiskFile file;
  private final WalIdentity identity;
  private volatile Position recorded = Position.UNKNOWN;
  private volatile Position durable = Position.UNKNOWN;

  /** An offset in the segment with this sequence number. */
  record Position(long sequence, long offset) {
    static final Position UNKNOWN = new Position(0, 0);

    long offsetIn(long segment) {
      return segment == sequence ? offset : 0;
    }
  }

  private SyncedEnd(DiskFile file, WalIdentity identity) {
    this.file = file;
    this.identity = identity;
  }

  /** Opens or creates the file, and records a position durably. */
  static SyncedEnd open(Disk disk, Path directory, WalIdentity identity, Position position)
      throws IOException {
    Path path = directory.resolve(FILE_NAME);
    boolean exists = disk.exists(path);
    var opened =
        new SyncedEnd(disk.open(path, exists ? Disk.Mode.WRITE : Disk.Mode.CREATE), identity);
    try {
      opened.record(position);
      opened.sync();
      if (!exists) {
        disk.syncDirectory(directory);
      }
      return opened;
    } catch (IOException e) {
      opened.close();
      throw e;
    }
  }

  /**
   * Empty without the file, which 0.2.0 and earlier do not write. An invalid file proves nothing.
   */
  static Optional<Position> read(Disk disk, Path directory, WalIdentity identity)
      throws IOException {
    Path path = directory.resolve(FILE_NAME);
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    // One faulty read must not turn a corrupt end of the WAL into a torn write.
    var position = readOnce(disk, path, identity);
    return Optional.of(
        position.equals(Position.UNKNOWN) ? readOnce(disk, path, identity) : position);
  }

  private static Position readOnce(Disk disk, Path path, WalIdentity identity) throws IOException {
    var bytes = ByteBuffer.allocate(BYTES);
    try (var file = disk.open(path, Disk.Mode.READ)) {
      file.read(bytes, 0);
    }
    var position =
        new Position(
            bytes.getLong(CONTENT_BYTES - 2 * Long.BYTES),
            bytes.getLong(CONTENT_BYTES - Long.BYTES));
    return encode(identity, position).equals(bytes.flip()) ? position : Position.UNKNOWN;
  }

  static void delete(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(FILE_NAME))) {
      disk.delete(directory.resolve(FILE_NAME));
      disk.syncDirectory(directory);
    }
  }

  private static ByteBuffer encode(WalIdentity identity, Position position) {
    var bytes = ByteBuffer.allocate(BYTES).putInt(FORMAT);
    bytes.putLong(identity.clusterId()).putLong(identity.memberId());
    bytes.putLong(position.sequence).putLong(position.offset);
    var crc = new CRC32C();
    crc.update(bytes.array(), 0, CONTENT_BYTES);
    return bytes.putInt((int) crc.getValue()).flip();
  }

  /** Survives the process at once, and a power loss after {@link #sync}. */
  void record(Position position) throws IOException {
    file.write(encode(identity, position), 0);
    recorded = position;
  }

  Position recorded() {
    return recorded;
  }

  void sync() throws IOException {
    var position = recorded;
    if (position.sequence != durable.sequence || position.offset != durable.offset) {
      file.syncData();
      durable = position;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
