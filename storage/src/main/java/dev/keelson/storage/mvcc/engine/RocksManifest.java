package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PinnedDirectory;
import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Verifies the MANIFEST, which lists the tables, and CURRENT, which names the MANIFEST. RocksDB
 * reads both only when it opens a database.
 *
 * <p>A MANIFEST consists of blocks. A record never crosses a block, and has a checksum (4 bytes), a
 * length (2), a type (1) and its content.
 */
final class RocksManifest {
  static final String CURRENT = "CURRENT";
  static final String PREFIX = "MANIFEST-";

  private static final int BLOCK_BYTES = 32 << 10;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;
  private static final int HEADER_BYTES = 7;
  private static final int LAST_TYPE = 4;
  private static final int CHECKSUM_MASK = 0xa282ead8;
  private static final long TO_THE_END = -1;

  private final Disk disk = new PosixDisk();
  private final PinnedDirectory store;

  RocksManifest(PinnedDirectory store) {
    this.store = store;
  }

  /** Decides whether the invalid record at this position of a block is accepted. */
  private interface Tolerance {
    boolean accepts(ByteBuffer block, int at);
  }

  /** RocksDB loops forever on some wrong record types. It reports or ignores all other faults. */
  void requireKnownTypes() {
    try {
      var name = current();
      if (name.isPresent()) {
        verifyRecords(
            name.get(), TO_THE_END, (block, at) -> (block.get(at + TYPE_AT) & 0xff) <= LAST_TYPE);
      }
    } catch (NoSuchFileException e) {
      // RocksDB reports it.
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** The MANIFEST in use, without a record that is being appended. */
  EngineFile file(RocksDB db) {
    try {
      var live = db.getLiveFiles(false);
      String name =
          live.files.stream().filter(file -> file.startsWith(PREFIX, 1)).findFirst().orElseThrow();
      return new EngineFile(name.substring(1), live.manifestFileSize);
    } catch (RocksDBException e) {
      throw RocksErrors.of("cannot list the files of " + store.original(), e, store);
    }
  }

  /**
   * Verifies the file and CURRENT, unless the database has changed to another MANIFEST.
   *
   * @param mayBeTorn whether a crash may have interrupted the last write
   */
  void verify(RocksDB db, EngineFile file, boolean mayBeTorn) {
    EngineException failure;
    try {
      verifyRecords(
          file.name(),
          mayBeTorn ? TO_THE_END : file.bytes(),
          (block, at) -> mayBeTorn && isTorn(block, at));
      // RocksDB writes CURRENT before it reports the next MANIFEST as the one in use.
      var named = current().filter(name -> numberOf(name) >= numberOf(file.name()));
      if (named.isEmpty() || !disk.exists(store.path().resolve(named.get()))) {
        throw corrupt(CURRENT, "it does not name " + file.name());
      }
      return;
    } catch (IOException e) {
      failure = failure(e);
    } catch (EngineException e) {
      failure = e;
    }
    if (file(db).name().equals(file.name())) {
      throw failure;
    }
  }

  /** Empty if CURRENT is malformed. */
  private Optional<String> current() throws IOException {
    var content = ByteBuffer.allocate(64);
    try (var file = disk.open(store.path().resolve(CURRENT), Disk.Mode.READ)) {
      file.read(content, 0);
    }
    String named = StandardCharsets.US_ASCII.decode(content.flip()).toString();
    return Optional.of(named)
        .filter(line -> line.matches(PREFIX + "\\d{1,18}\n"))
        .map(String::strip);
  }

  private static long numberOf(String manifest) {
    return Long.parseLong(manifest.substring(PREFIX.length()));
  }

  private void verifyRecords(String name, long bytes, Tolerance tolerance) throws IOException {
    var block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    try (var file = disk.open(store.path().resolve(name), Disk.Mode.READ)) {
      long end = bytes == TO_THE_END ? file.size() : bytes;
      for (long start = 0; start < end; start += BLOCK_BYTES) {
        block.clear().limit((int) Math.min(BLOCK_BYTES, end - start));
        if (file.read(block, start) < block.limit()) {
          throw corrupt(name, "it has fewer than %d bytes".formatted(end));
        }
        int at = firstInvalidRecord(block);
        if (at + HEADER_BYTES <= block.limit() && !tolerance.accepts(block, at)) {
          throw corrupt(name, "checksum mismatch at offset " + (start + at));
        }
      }
    }
  }

  private static int firstInvalidRecord(ByteBuffer block) {
    int at = 0;
    while (at + HEADER_BYTES <= block.limit() && endOf(block, at) <= block.limit()) {
      var checksum = new CRC32C();
      checksum.update(block.slice(at + TYPE_AT, endOf(block, at) - at - TYPE_AT));
      if (masked(checksum) != block.getInt(at)) {
        break;
      }
      at = endOf(block, at);
    }
    return at;
  }

  /**
   * RocksDB ignores a header of zeros, and a record that exceeds the file, with everything after
   * them. If the checksum matches a shorter record, the write was complete and its length is wrong.
   */
  private static boolean isTorn(ByteBuffer block, int at) {
    if (endOf(block, at) <= block.limit()) {
      return block.getInt(at) == 0 && endOf(block, at) == at + HEADER_BYTES;
    }
    var checksum = new CRC32C();
    for (int next = at + TYPE_AT; next < block.limit(); next++) {
      checksum.update(block.get(next));
      if (masked(checksum) == block.getInt(at)) {
        return false;
      }
    }
    return true;
  }

  private static int endOf(ByteBuffer block, int at) {
    return at + HEADER_BYTES + block.getChar(at + LENGTH_AT);
  }

  private static int masked(CRC32C checksum) {
    return Integer.rotateRight((int) checksum.getValue(), 15) + CHECKSUM_MASK;
  }

  private EngineException failure(IOException e) {
    String reason = e instanceof Disk.ReadException ? e.getMessage() : e.toString();
    return RocksErrors.of(
        "cannot verify the store in %s: %s".formatted(store.original(), store.readable(reason)), e);
  }

  private EngineException corrupt(String name, String reason) {
    return EngineException.damaged(
        "the store's file %s is corrupt: %s".formatted(store.original().resolve(name), reason));
  }
}
