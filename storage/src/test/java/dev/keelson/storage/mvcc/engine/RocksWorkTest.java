package dev.keelson.storage.mvcc.engine;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksWorkTest {
  private static final byte[] KEY = {1};
  private static final byte[] OTHER_KEY = {2};

  @TempDir Path directory;

  /** Written data counts once it is in files; so little of it does not throttle writes. */
  @Test
  void tableFilesAreToldOnceThereAreSome() {
    try (var engine = RocksEngine.open(directory.resolve("store"), EngineConfig.small())) {
      long before = engine.work().tableFiles();
      var batch = new EngineBatch();
      batch.put(Family.LATEST, KEY, KEY);
      engine.write(batch);
      assertThat(engine.work().tableFiles()).isEqualTo(before);
      engine.flush();

      var work = engine.work();
      assertThat(work.tableFiles()).isEqualTo(before + 1);
      assertThat(work.delayedBytesPerSecond()).isZero();
    }
  }

  /** No call waits for the compaction, and the next write may come a week later. */
  @Test
  void aCompactionThatFailedIsTold() throws IOException {
    Path store = directory.resolve("store");
    try (var engine = RocksEngine.open(store, EngineConfig.small())) {
      write(engine);
      Files.write(store.resolve(engine.files().getFirst().name()), new byte[64], WRITE);
      for (int files = 2; files < RocksResources.FILES_BEFORE_COMPACTION; files++) {
        write(engine);
      }
      engine.requireSound();

      // The last flush may report the failure already.
      var _ = catchThrowable(() -> write(engine));
      await()
          .untilAsserted(
              () ->
                  assertThatThrownBy(engine::requireSound)
                      .isInstanceOf(EngineException.class)
                      .hasMessageContaining("checksum")
                      .hasMessageContaining(store.toString()));
    }
  }

  /** Writes two keys, as a file with a single one would only be moved. */
  private static void write(KvEngine engine) {
    var batch = new EngineBatch();
    batch.put(Family.HISTORY, KEY, KEY);
    batch.put(Family.HISTORY, OTHER_KEY, KEY);
    engine.write(batch);
    engine.flush();
  }
}
