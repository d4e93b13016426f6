package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingBatchTest {
  private static final Bytes KEY = Bytes.wrap(new byte[] {'k'});
  private static final LogPosition FIRST = new LogPosition(1, 1);

  @TempDir private Path directory;

  @Test
  void whatACompareHasReadOfTheEngineIsNotReadAgainForTheEvent() {
    try (var engine = TestEngines.MEMORY.open(directory)) {
      var earlier =
          new PendingBatch(
              engine,
              new LatestCache(0, false, 1),
              new CreationLog(1, 0),
              StoreState.FRESH,
              1 << 20);
      var old = earlier.put(KEY, KEY, 0, 0);
      earlier.endCommand(true);
      engine.write(earlier.seal(FIRST));
      var batch =
          new PendingBatch(
              engine,
              new LatestCache(1 << 20, false, 1),
              new CreationLog(1, 0),
              earlier.state(FIRST),
              1 << 20);

      assertThat(batch.get(KEY)).contains(old);
      var next = batch.put(KEY, Bytes.EMPTY, 0, 0);

      assertThat(batch.get(KEY)).contains(next);
      assertThat(batch.takeChanges().getFirst().previous())
          .isEqualTo(new AppliedChange.Previous.Known(old));
    }
  }
}
