package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares random commands, and all reads after them, with a simple model. */
@Tag("safety")
class MvccStoreDifferentialTest {
  private static final int BATCHES = 25;

  @TempDir Path directory;

  static LongStream seeds() {
    return Seeds.of(MvccStoreDifferentialTest.class, 24, 300);
  }

  static Stream<Arguments> runs() {
    return seeds()
        .boxed()
        .flatMap(
            seed ->
                Stream.of(TestEngines.values())
                    .filter(engine -> engine == TestEngines.MEMORY || seed % 4 == 0)
                    .map(engine -> Arguments.of(seed, engine)));
  }

  @ParameterizedTest(name = "seed {0} on {1}")
  @MethodSource("runs")
  void everyAnswerIsThatOfTheModel(long seed, TestEngines engine) {
    var random = new Random(seed);
    var commands = new RandomCommands(seed);
    var run = new StoreRun(engine.open(directory.resolve("store")), StoreRun.configOf(seed));

    for (int batch = 0; batch < BATCHES; batch++) {
      var committed = run.visible();
      int size = random.nextInt(6);
      for (int i = 0; i < size; i++) {
        run.submit(commands.command(run.model.revision));
        if (run.store.isUnfinished()) {
          run.store.compactor().step(1_000); // publishes a new snapshot when it finishes
          assertThat(run.visible()).isEqualTo(committed);
        }
      }
      run.commit();
      run.checkReads(random, commands);
      for (int i = random.nextInt(3); i > 0; i--) {
        run.store.compactor().step(1 + random.nextInt(4));
      }
      run.checkReads(random, commands);
      if (random.nextInt(5) == 0) {
        run.checkEveryRevision();
        run.checkCompacted();
      }
    }

    run.checkCompacted();
    assertThat(run.spilledBatches > 0).as("spilled").isEqualTo(seed % 3 != 2);
    run.store.close();
  }
}
