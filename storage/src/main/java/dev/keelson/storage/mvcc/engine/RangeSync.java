package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompressionType;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Finds out whether this process may call {@code sync_file_range}. RocksDB's own check knows only
 * ENOSYS, so another refusal, such as the EPERM of a seccomp filter, would fail each large flush.
 */
final class RangeSync {
  /** RocksDB deletes a file with such a name if a crash leaves it. */
  private static final String FILE = "000000.dbtmp";

  /** RocksDB makes the call for data that is more than 1 MiB behind the end of a file. */
  private static final int VALUE_BYTES = 1_040 << 10;

  private static final AtomicReference<@Nullable Boolean> REFUSED = new AtomicReference<>();

  private RangeSync() {}

  /** The first call writes 2 MiB to an unlinked file in the store's directory. */
  static boolean isRefused(Path store) {
    Boolean refused = REFUSED.get();
    if (refused == null) {
      refused = probe(store.resolve(FILE));
      REFUSED.set(refused);
    }
    return refused;
  }

  private static boolean probe(Path file) {
    try (var environment = new EnvOptions();
        var options = new Options();
        var writer =
            new SstFileWriter(
                environment.setBytesPerSync(1),
                options.setCompressionType(CompressionType.NO_COMPRESSION))) {
      writer.open(file.toString());
      new PosixDisk().delete(file);
      var value = new byte[VALUE_BYTES];
      for (byte key = 0; key < 3; key++) {
        writer.put(new byte[] {key}, value);
      }
      return false;
    } catch (RocksDBException | IOException e) {
      // The store reports any other problem of its disk itself.
      return String.valueOf(e.getMessage()).contains("sync_file_range");
    }
  }
}
