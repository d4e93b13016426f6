package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A store that was filled with the history of another one answers as that one does. */
@Tag("full")
class HistoryImportTest {
  private static final int BATCHES = 12;

  @TempDir Path directory;

  static Stream<Arguments> runs() {
    return LongStream.range(0, 24)
        .boxed()
        .map(seed -> Arguments.of(seed, seed % 3 == 0 ? TestEngines.ROCKS : TestEngines.MEMORY));
  }

  @ParameterizedTest(name = "seed {0} on {1}")
  @MethodSource("runs")
  void nothingTellsAnImportedStoreFromItsSource(long seed, TestEngines engine) {
    var random = new Random(seed);
    var commands = new RandomCommands(seed);
    var run = new StoreRun(engine.open(directory.resolve("source")));
    runBatches(run, random, commands);
    var source = run.store;

    run.store = copy(run, engine.open(directory.resolve("copy")));
    source.close();

    run.checkReads(random, commands);
    run.checkEveryRevision();
    runBatches(run, random, commands);
    run.checkReads(random, commands);
    run.checkCompacted();
    run.store.close();
  }

  private static void runBatches(StoreRun run, Random random, RandomCommands commands) {
    for (int batch = 0; batch < BATCHES; batch++) {
      for (int i = random.nextInt(8); i > 0; i--) {
        run.submit(commands.command(run.model.revision));
      }
      run.commit();
      for (int i = random.nextInt(3); i > 0; i--) {
        run.store.compactor().step(1 + random.nextInt(4));
      }
    }
  }

  private static MvccStore copy(StoreRun run, KvEngine engine) {
    var copy = MvccStore.open(engine, StoreRun.CONFIG);
    try (var history = copy.importHistory();
        var view = run.store.openView();
        var changes = new ChangeLog(view.reader(), 0, Long.MAX_VALUE)) {
      for (var next = changes.next(); next.isPresent(); next = changes.next()) {
        switch (next.get()) {
          case Change.Put(var revision, var kv) -> history.put(kv, (int) revision.sub());
          case Change.Delete(var revision, var key) ->
              history.delete(revision.main(), (int) revision.sub(), key);
        }
      }
      run.store.forEachLease(copy::putLease);
      run.model.meta.forEach(copy::putMeta);
      history.finish(view.revision(), view.compactRevision());
    }
    return copy;
  }

  @Test
  void aRevisionAboveTheNewestChangeIsKept() {
    var key = Bytes.wrap("a".getBytes(StandardCharsets.UTF_8));
    try (var store = MvccStore.open(TestEngines.MEMORY.open(directory), MvccConfig.defaults())) {
      var history = store.importHistory();
      history.delete(4, 0, key); // nothing before it is left
      history.finish(1_000, 900);

      assertThat(store.revision()).isEqualTo(1_000);
      assertThat(store.compactRevision()).isEqualTo(900);
      var txn = store.begin();
      assertThat(txn.put(key, key, 0)).isEqualTo(new KeyValue(key, 1_001, 1_001, 1, key, 0));
      assertThat(txn.commit()).isEqualTo(1_001);
      store.commitBatch(new LogPosition(1, 1));
    }
  }

  @Test
  void aKeyWhoseDeletionIsLostCountsOnce() {
    var key = Bytes.wrap("a".getBytes(StandardCharsets.UTF_8));
    try (var store = MvccStore.open(TestEngines.MEMORY.open(directory), MvccConfig.defaults())) {
      var history = store.importHistory();
      history.put(new KeyValue(key, 2, 2, 1, key, 0), 0);
      history.put(new KeyValue(key, 4, 4, 1, key, 0), 0);
      history.finish(4, 0);

      assertThat(store.stats().keys()).isEqualTo(1);
    }
  }
}
