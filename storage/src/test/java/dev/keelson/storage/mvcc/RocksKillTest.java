package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process whose RocksDB is so small that it flushes and compacts all the time is killed at any
 * moment, repeatedly on the same directory. The next process must find the store as of one entry,
 * the last flushed one or a later one.
 */
@Tag("kv-kill")
@Timeout(300)
@Tag("DU-apply")
@Tag("full")
@Tag("safety")
class RocksKillTest {
  private static final int KILLS = 5;
  private static final int MOST_FLUSHES = 60;
  private static final int KILLED = 137;
  private static final String FLUSHED = "flushed ";

  @TempDir private Path directory;

  /** Applies one entry after another until it is killed, and reports flushes. */
  static final class Applying {
    private Applying() {}

    public static void main(String[] arguments) {
      var store =
          MvccStore.open(
              RocksEngine.open(Path.of(arguments[0]), SteadyWork.TINY), MvccConfig.defaults());
      for (long index = store.applied().index() + 1; true; index++) {
        SteadyWork.apply(store, index);
        store.compactor().step();
        if (index % 7 == 0) {
          store.flush();
          System.out.println(FLUSHED + index);
        }
      }
    }
  }

  @Test
  void whatAKillLeavesIsTheStoreAfterAnEntryAndNoEarlierThanItsFlush() throws Exception {
    var random = new Random(Seeds.one(RocksKillTest.class));
    Path state = directory.resolve("store");
    try (var model =
        MvccStore.open(TestEngines.memory(new SimulatedDisk(1)), MvccConfig.defaults())) {
      long applied = 0;
      for (int kill = 0; kill < KILLS; kill++) {
        long flushed = runAndKill(state, 1 + random.nextInt(MOST_FLUSHES));

        try (var found =
            MvccStore.open(RocksEngine.open(state, SteadyWork.TINY), MvccConfig.defaults())) {
          assertThat(found.applied().index()).as("kill %d", kill).isGreaterThanOrEqualTo(flushed);
          while (applied < found.applied().index()) {
            SteadyWork.apply(model, ++applied);
          }
          assertThat(found.applied().index()).as("never goes back").isEqualTo(applied);
          assertThat(Audits.differenceIn(found)).isEmpty();
          assertThat(SteadyWork.Result.of(found)).isEqualTo(SteadyWork.Result.of(model));
        }
      }
    }
  }

  /** Returns the last flush that was reported before the kill. */
  private long runAndKill(Path state, int flushes) throws IOException, InterruptedException {
    Path errors = directory.resolve("errors");
    Process process =
        SmallJvm.running(Applying.class, state.toString()).redirectError(errors.toFile()).start();
    long flushed = 0;
    try (var said = process.inputReader(StandardCharsets.UTF_8)) {
      for (int i = 0; i < flushes; i++) {
        String line = said.readLine();
        assertThat(line).as(Files.readString(errors)).startsWith(FLUSHED);
        flushed = Long.parseLong(line.substring(FLUSHED.length()));
      }
    } finally {
      process.destroyForcibly();
      int ended = process.waitFor();
      assertThat(ended).isEqualTo(KILLED);
    }
    return flushed;
  }
}
