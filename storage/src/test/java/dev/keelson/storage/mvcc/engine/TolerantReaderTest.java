package dev.keelson.storage.mvcc.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TolerantReaderTest {
  private static final byte[] KEY = {1};
  private static final int TYPE_AT = 6;

  @TempDir private Path folder;

  /** RocksDB loops forever on some of these types, and ignores interrupts. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manifestWithAnUnknownRecordTypeIsReported() throws IOException {
    Path store = folder.resolve("store");
    Path manifest;
    int record;
    try (var engine = new RocksEngines(EngineConfig.small()).open(store)) {
      manifest = store.resolve(engine.files().getLast().name());
      record = (int) Files.size(manifest);
      var batch = new EngineBatch();
      batch.put(Family.META, KEY, KEY);
      engine.write(batch);
      engine.flush();
    }
    byte[] intact = Files.readAllBytes(manifest);

    for (int bit = 2; bit < Byte.SIZE; bit++) {
      byte[] corrupt = intact.clone();
      corrupt[record + TYPE_AT] ^= (byte) (1 << bit);
      Files.write(manifest, corrupt);
      var files = new TableFiles(store);
      try (var newest = TolerantReader.newest(files, folder.resolve("newest-" + bit));
          var older = TolerantReader.lastIntact(files, folder.resolve("older-" + bit))) {
        assertThat(newest.problems()).singleElement().asString().contains("MANIFEST in " + store);
        assertThatThrownBy(() -> newest.get(Family.META, KEY)).isInstanceOf(EngineException.class);
        assertThat(older.problems()).isNotEmpty();
      }
    }
  }
}
