package dev.keelson.storage.mvcc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("safety")
class RocksBulkLoadTest {
  private static final byte[] NONE = new byte[0];
  private static final int VALUES = 40;

  @TempDir private Path folder;

  @Test
  void valuesOfSeveralFilesSurviveAReopeningAndCanBeSalvaged() throws IOException {
    Path directory = folder.resolve("kv");
    try (var engine = RocksEngine.open(directory, EngineConfig.small())) {
      try (var load = engine.bulkLoad()) {
        for (int i = 0; i < VALUES; i++) {
          load.write(batch(i, value(i)));
        }
        load.finish();
      }
      assertThat(engine.valueRanges()).as("two files of the last level, and the rest").hasSize(3);
      engine.flush();
    }

    try (var engine = RocksEngine.open(directory, EngineConfig.small())) {
      engine.files().forEach(engine::verify);
      for (int i = 0; i < VALUES; i++) {
        assertThat(engine.get(Family.CHANGES, key(i))).hasValue(value(i));
        assertThat(engine.get(Family.LATEST, key(i))).isPresent();
      }
    }
    var salvaged = new ArrayList<byte[]>();
    new TableFiles(directory).forEach(Family.CHANGES, NONE, NONE, (key, _) -> salvaged.add(key));
    assertThat(salvaged).hasSize(VALUES);
  }

  @Test
  void failureOfTheTableWriterFailsTheLoad() {
    try (var engine = RocksEngine.open(folder.resolve("kv"), EngineConfig.small());
        var load = engine.bulkLoad()) {
      load.write(batch(2, NONE));
      load.write(batch(1, NONE));

      assertThatThrownBy(load::finish).isInstanceOf(EngineException.class);
      assertThat(engine.get(Family.CHANGES, key(2))).isEmpty();
    }
  }

  @Test
  void failureToAddAFileFailsTheLoadAndAddsNoLaterFile() throws IOException {
    Path directory = folder.resolve("kv");
    try (var engine = RocksEngine.open(directory, EngineConfig.small());
        var load = engine.bulkLoad()) {
      load.write(batch(0, value(0)));
      Path first = directory.resolve("values-0.import");
      await().until(() -> Files.exists(first));
      Files.delete(first);

      assertThatThrownBy(
              () -> {
                for (int i = 1; i < VALUES; i++) {
                  load.write(batch(i, value(i)));
                }
                load.finish();
              })
          .isInstanceOf(EngineException.class);
      assertThat(engine.get(Family.CHANGES, key(VALUES - 1))).isEmpty();
    }
  }

  private static EngineBatch batch(int number, byte[] value) {
    var batch = new EngineBatch();
    batch.put(Family.CHANGES, key(number), value);
    batch.put(Family.LATEST, key(number), NONE);
    return batch;
  }

  private static byte[] key(int number) {
    return new byte[] {(byte) number};
  }

  private static byte[] value(int number) {
    var value = new byte[1 << 20];
    new Random(number).nextBytes(value);
    return value;
  }
}
