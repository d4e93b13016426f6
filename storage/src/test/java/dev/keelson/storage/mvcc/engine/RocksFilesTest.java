package dev.keelson.storage.mvcc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Verifying reads the database's files again, whatever it has cached of them. */
@Tag("DK-scrub")
class RocksFilesTest {
  @TempDir private Path directory;

  @Test
  void everyFileOfASoundDatabaseIsVerified() {
    try (var engine = filled()) {
      assertThat(engine.files()).isNotEmpty().allMatch(file -> file.bytes() > 0);
      engine.files().forEach(engine::verify);
    }
  }

  @Test
  void aFlippedByteIsFoundThoughItsBlockIsInMemory() throws IOException {
    try (var engine = filled()) {
      assertThat(engine.get(Family.META, key(0))).isPresent();
      var file = engine.files().getFirst();
      flip(directory.resolve(file.name()), 10);

      assertThatThrownBy(() -> engine.verify(file))
          .isInstanceOfSatisfying(
              EngineException.class, failure -> assertThat(failure.isDamage()).isTrue())
          .hasMessageContaining(file.name());
    }
  }

  @Test
  void aFileThatIsGoneIsFound() throws IOException {
    try (var engine = filled()) {
      var file = engine.files().getFirst();
      Files.delete(directory.resolve(file.name()));

      assertThatThrownBy(() -> engine.verify(file))
          .isInstanceOfSatisfying(
              EngineException.class, failure -> assertThat(failure.isDamage()).isTrue());
    }
  }

  @Test
  void sizeEstimateDoesNotFailOnAnUnreadableTable() throws IOException {
    Path table;
    try (var engine = filled()) {
      // A start opens only the first few tables.
      for (int i = 0; i < 6; i++) {
        var batch = new EngineBatch();
        for (var family : List.of(Family.META, Family.LEASES, Family.HISTORY, Family.CHANGES)) {
          batch.put(family, key(i), new byte[200]);
        }
        engine.write(batch);
        engine.flush();
      }
      var values = engine.db().getColumnFamilyMetaData(engine.handle(Family.CHANGES));
      table =
          directory.resolve(values.levels().getFirst().files().getLast().fileName().substring(1));
    }

    try (var engine = RocksEngine.open(directory, EngineConfig.small())) {
      Files.write(table, new byte[(int) Files.size(table)]);

      assertThat(engine.uncompressedBytes()).isZero();
    }
  }

  @Test
  void aFileThatIsNotNeededAnyMoreIsNoLoss() {
    try (var engine = filled()) {
      engine.verify(new EngineFile("999999.sst", 4_711));
    }
  }

  /** The downgrade tests run earlier releases with this build's RocksDB, and would not notice. */
  @Test
  void tablesHaveTheFormatThatEarlierReleasesRead() throws RocksDBException {
    try (var engine = filled()) {
      assertThat(engine.db().getPropertiesOfAllTables(engine.handle(Family.META)).values())
          .isNotEmpty()
          .allSatisfy(table -> assertThat(table.getFormatVersion()).isEqualTo(7));
    }
  }

  /** As a whole they would not fit into the cache once there are a million keys. */
  @Test
  void indexesAndFiltersAreReadInPieces() throws RocksDBException {
    try (var engine = RocksEngine.open(directory, EngineConfig.small())) {
      var batch = new EngineBatch();
      for (int i = 0; i < 100_000; i++) {
        batch.put(Family.LATEST, key(i), key(i));
      }
      engine.write(batch);
      engine.flush();

      var tables = engine.db().getPropertiesOfAllTables(engine.handle(Family.LATEST)).values();
      assertThat(tables).isNotEmpty().allMatch(table -> table.getIndexPartitions() > 1);
      assertThat(engine.get(Family.LATEST, key(4_711))).contains(key(4_711));
      engine.files().forEach(engine::verify);
    }
  }

  private RocksEngine filled() {
    var engine = RocksEngine.open(directory, EngineConfig.small());
    for (int i = 0; i < 500; i++) {
      var batch = new EngineBatch();
      batch.put(Family.META, key(i), new byte[200]);
      engine.write(batch);
    }
    engine.flush();
    return engine;
  }

  private static byte[] key(int number) {
    return "key-%05d".formatted(number).getBytes(StandardCharsets.UTF_8);
  }

  private static void flip(Path file, long at) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      var one = ByteBuffer.allocate(1);
      channel.read(one, at);
      one.put(0, (byte) (one.get(0) ^ 1)).flip();
      channel.write(one, at);
    }
  }
}
