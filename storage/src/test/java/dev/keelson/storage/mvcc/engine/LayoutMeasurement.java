package dev.keelson.storage.mvcc.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Compares layouts of the values for ADR 9, with the store's own RocksDB options. It prints CPU
 * times for one value, including background work, and omits the indexes that all layouts need. Run
 * it with {@code ./dev test storage LayoutMeasurement}.
 */
@Timeout(1_200)
class LayoutMeasurement {
  private static final int KEYS = Integer.getInteger("keelson.keys", 150_000);
  private static final int VALUE_BYTES = 3 << 10;
  private static final EngineConfig MEMBER = new EngineConfig(128 << 20, 64 << 20, 1024, 2);

  @TempDir private Path directory;
  private final Random random = new Random(1);
  private final byte[] buffer = new byte[VALUE_BYTES];
  private final int[] revisions = new int[KEYS];
  private boolean byKey;

  @ParameterizedTest
  @CsvSource({
    "revision, NO_COMPRESSION",
    "revision, LZ4_COMPRESSION",
    "revision, ZSTD_COMPRESSION",
    "key, NO_COMPRESSION",
    "key, LZ4_COMPRESSION"
  })
  void measure(String order, CompressionType compression) throws RocksDBException {
    byKey = order.equals("key");
    try (var resources = RocksResources.allocate(directory, MEMBER);
        var options = new Options(resources.options(), resources.familyOptions(Family.CHANGES));
        var db =
            RocksDB.open(
                options.setCreateIfMissing(true).setCompressionType(compression),
                directory.toString())) {
      var values = IntStream.range(0, 4096).mapToObj(_ -> value()).toArray(byte[][]::new);
      double start = cpuMicros();
      write(db, values);
      double written = cpuMicros();
      list(db);
      double warm = cpuMicros();
      list(db);
      double listed = cpuMicros();
      System.out.printf(
          "%s order, %s: write %.1f us, list %.1f us, %d MiB on disk%n",
          order,
          compression,
          (written - start) / (2 * KEYS),
          (listed - warm) / KEYS,
          db.getLongProperty("rocksdb.total-sst-files-size") >> 20);
    }
  }

  /** Creates all keys in random order, and then updates as many random ones. */
  private void write(RocksDB db, byte[][] values) throws RocksDBException {
    try (var unlogged = new WriteOptions().setDisableWAL(true);
        var flush = new FlushOptions()) {
      for (int revision = 0; revision < 2 * KEYS; revision++) {
        int key = revision < KEYS ? (int) (revision * 1_000_003L % KEYS) : random.nextInt(KEYS);
        if (revision >= KEYS) {
          db.delete(unlogged, storedKey(key));
        }
        revisions[key] = revision;
        db.put(unlogged, storedKey(key), values[revision % values.length]);
      }
      db.flush(flush);
    }
    await()
        .atMost(Duration.ofMinutes(10))
        .until(
            () ->
                db.getLongProperty("rocksdb.compaction-pending") == 0
                    && db.getLongProperty("rocksdb.num-running-compactions") == 0);
  }

  private void list(RocksDB db) throws RocksDBException {
    long bytes = 0;
    try (var uncached = new ReadOptions().setFillCache(false).setReadaheadSize(64 << 10);
        var entries = db.newIterator(uncached)) {
      if (byKey) {
        for (entries.seekToFirst(); entries.isValid(); entries.next()) {
          bytes += entries.value(buffer);
        }
      } else {
        for (int key = 0; key < KEYS; key++) {
          bytes += db.get(uncached, storedKey(key), buffer);
        }
      }
    }
    assertThat(bytes).isEqualTo((long) KEYS * VALUE_BYTES);
  }

  private byte[] storedKey(int key) {
    return ByteBuffer.allocate(12).putInt(byKey ? key : 0).putLong(revisions[key]).array();
  }

  /** Like the managed fields of a Kubernetes object, with more random bytes than most have. */
  private byte[] value() {
    var text = new StringBuilder();
    while (text.length() < VALUE_BYTES) {
      text.append(
          "\"f:field%d\":{\"uid\":\"%x\"},".formatted(random.nextInt(40), random.nextLong()));
    }
    return Arrays.copyOf(text.toString().getBytes(UTF_8), VALUE_BYTES);
  }

  private static double cpuMicros() {
    var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return system.getProcessCpuTime() / 1e3;
  }
}
