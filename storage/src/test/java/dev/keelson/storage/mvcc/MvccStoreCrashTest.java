package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A crash loses what was not flushed; applying the log again leads to the same store. */
@Tag("DU-apply")
@Tag("M8")
@Tag("C6")
@Tag("safety")
class MvccStoreCrashTest {
  @TempDir Path directory;

  static LongStream seeds() {
    return Seeds.of(MvccStoreCrashTest.class, 3, 30);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aCrashAtAnyWriteOrFlushLosesNothingThatTheLogHas(long seed) {
    assertThat(new StoreCrashes(engine -> engine).run(seed)).isGreaterThan(StoreCrashes.BATCHES);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void rocksDbClosedWithoutAFlushGoesOnFromItsLastOne(long seed) {
    var random = new Random(seed);
    var commands = new RandomCommands(seed);
    Path store = directory.resolve("store");
    var run = new StoreRun(RocksEngine.open(store, EngineConfig.small()), StoreRun.configOf(seed));
    long flushed = 0;
    for (int life = 0; life < 4; life++) {
      for (int batch = 0; batch < StoreCrashes.BATCHES; batch++) {
        for (int i = random.nextInt(6); i >= 0; i--) {
          run.submit(commands.command(run.model.revision));
        }
        run.commit();
        run.store.compactor().step(1 + random.nextInt(5));
        if (random.nextInt(6) == 0) {
          run.store.flush();
          flushed = run.store.applied().index();
        }
        assertThat(run.store.flushedIndex()).isBetween(flushed, run.store.applied().index());
      }
      for (int i = 0; i < 20 && !run.store.isUnfinished(); i++) {
        run.submit(commands.command(run.model.revision));
      }
      if (run.store.isUnfinished()) {
        run.store.flush();
      }
      run.store.close();
      run.reopen(RocksEngine.open(store, EngineConfig.small()));

      run.checkEveryRevision();
      run.checkReads(random, commands);
      run.checkCompacted();
      flushed = run.store.flushedIndex();
    }
    run.store.close();
  }
}
