package dev.keelson.storage.mvcc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store with a corrupt block takes writes as long as no compaction reads the block. */
class RocksCompactionsTest {
  /** RocksDB stops writes at 36 files in level 0, unless compactions are disabled. */
  private static final int FLUSHES = 40;

  private final RocksEngines engines = new RocksEngines(EngineConfig.small());

  @TempDir private Path directory;

  @Test
  void corruptStoreTakesWritesWhileCompactionsAreSuspended() throws IOException {
    try (var engine = engines.open(directory)) {
      addTables(engine, 1);
      corruptATable(engine);

      engine.allowCompactions(false);

      assertThat(engine.rewriteFiles(List.of(ValueRange.ALL), true, Long.MAX_VALUE)).isFalse();
      addTables(engine, FLUSHES);
      engine.requireSound();
      assertThat(engine.work().delayedBytesPerSecond()).isZero();
    }
  }

  @Test
  void dueCompactionStartsOnlyWhenItIsAllowed() throws IOException {
    try (var engine = engines.openWithoutCompactions(directory)) {
      addTables(engine, RocksResources.FILES_BEFORE_COMPACTION);
      corruptATable(engine);
    }

    try (var engine = engines.openWithoutCompactions(directory)) {
      addTables(engine, FLUSHES);

      engine.allowCompactions(true);

      assertThatThrownBy(() -> addTables(engine, 1_000))
          .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isTrue());
      assertThatThrownBy(engine::requireSound)
          .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isTrue());
    }
  }

  @Test
  void allowingCompactionsDoesNotResumeCanceledRewrites() {
    try (var engine = engines.openWithoutCompactions(directory)) {
      addTables(engine, 2);
      engine.allowCompactions(true);
      assertThat(engine.rewriteFiles(List.of(ValueRange.ALL), true, Long.MAX_VALUE)).isTrue();

      engine.cancelRewrites();
      engine.allowCompactions(false);
      engine.allowCompactions(true);

      assertThat(engine.rewriteFiles(List.of(ValueRange.ALL), true, Long.MAX_VALUE)).isFalse();
    }
  }

  /** The tables overlap, so that a compaction must read them. */
  private static void addTables(KvEngine engine, int count) {
    for (int i = 0; i < count; i++) {
      var batch = new EngineBatch();
      batch.put(Family.META, new byte[] {1}, new byte[200]);
      engine.write(batch);
      engine.flush();
    }
  }

  private void corruptATable(KvEngine engine) throws IOException {
    Path table = directory.resolve(engine.files().getFirst().name());
    byte[] bytes = Files.readAllBytes(table);
    bytes[10] ^= 1;
    Files.write(table, bytes);
  }
}
