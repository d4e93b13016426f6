package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.FileJournal;
import dev.keelson.machine.testing.FileJournal.Step;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A store on the real engine runs repeatedly, and each time another file operation fails. The store
 * must report that and stop. Once the disk works again, the files must open as the store after one
 * entry, none older than was promised, and continue from there.
 */
@Tag("kv-kill")
@Timeout(3_600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("safety")
class RocksFaultTest {
  /**
   * The number of runs in each test; beyond that, only every n-th operation fails. {@code
   * -Dkeelson.rocks.steps=9999} covers all.
   */
  private static final int MOST_LIVES = Integer.getInteger("keelson.rocks.steps", 12);

  private static final int LIVES_OF_A_PROCESS = 100;
  private static final String FAILED = "failed: ";

  private final List<SteadyWork.Result> expected = SteadyWork.results(RocksLife.LAST);
  private WatchedProcess process;
  private FileJournal journal;

  @BeforeAll
  void liveUndisturbed(@TempDir Path scratch) throws Exception {
    process = new WatchedProcess(scratch);
    journal = process.journal();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // The disk is full (ENOSPC) for operations that may need space. Java repeats a failed
        // creation of a directory.
        "fault-OWLR-%d-28-once",
        "fault-OWLRM-%d-28-lasting",
        // The disk fails (EIO).
        "fault-WS-%d-5-once",
        "fault-WS-%d-5-lasting",
      })
  void aFailureIsHeardOfAndCostsNothingPromised(String fault) throws Exception {
    int operations = count(fault.split("-", 3)[1]);
    int each = Math.ceilDiv(operations, MOST_LIVES);
    var homes =
        IntStream.iterate(1, number -> number <= operations, number -> number + each)
            .mapToObj(fault::formatted)
            .toList();
    int disturbed = 0;
    for (int i = 0; i < homes.size(); i += LIVES_OF_A_PROCESS) {
      var next = homes.subList(i, Math.min(homes.size(), i + LIVES_OF_A_PROCESS));
      for (var life : Life.in(process.live(next))) {
        disturbed += life.failure() < 0 ? 0 : 1;
        checkThatItHeard(life);
        checkWhatIsLeft(life);
      }
    }
    // Runs differ slightly, so the last failures may find no operation to hit.
    assertThat(disturbed).isGreaterThan(homes.size() * 3 / 4);
  }

  @Test
  void failedHardLinkIsReplacedByACopy() throws Exception {
    var life = Life.in(process.live(List.of("fault-L-1-28-once"))).getFirst();

    assertThat(life.onlyLostALink()).as("%s", life).isTrue();
    checkThatItHeard(life);
    checkWhatIsLeft(life);
  }

  private int count(String kinds) {
    return (int) journal.steps().stream().filter(step -> kinds.indexOf(letter(step)) >= 0).count();
  }

  private static char letter(Step step) {
    return switch (step) {
      case Step.Opened opened -> opened.create() ? 'O' : ' ';
      case Step.Written _ -> 'W';
      case Step.Resized _ -> 'T';
      case Step.Synced _ -> 'S';
      case Step.Renamed _ -> 'R';
      case Step.Linked _ -> 'L';
      case Step.Deleted _ -> 'D';
      case Step.DirectoryMade _ -> 'M';
      case Step.Told _ -> ' ';
    };
  }

  /** The failure must be reported, unless the store was being closed anyway. */
  private static void checkThatItHeard(Life life) {
    int closes = life.said().indexOf(RocksLife.CLOSES);
    boolean stopped = life.said().getLast().startsWith(RocksLife.STOPPED);
    if (life.failure() < 0 || life.onlyLostALink()) {
      assertThat(stopped).as("%s", life).isFalse();
    } else if (closes < 0 || life.failure() < closes) {
      assertThat(stopped).as("%s", life).isTrue();
    }
  }

  private void checkWhatIsLeft(Life life) throws IOException {
    var state = StateDirectory.open(new PosixDisk(), life.home().resolve("state"));
    try (var found = open(state)) {
      int applied = Math.toIntExact(found.applied().index());
      assertThat((long) applied)
          .as("%s", life)
          .isGreaterThanOrEqualTo(FileJournal.highestTold(life.home()));
      assertThat(SteadyWork.Result.of(found)).as("%s", life).isEqualTo(expected.get(applied));
      assertThat(Audits.differenceIn(found)).as("%s", life).isEmpty();
      for (long index = applied + 1L; index <= RocksLife.LAST; index++) {
        SteadyWork.apply(found, index);
      }
      found.flush();
    }
    try (var again = open(state)) {
      assertThat(SteadyWork.Result.of(again)).as("%s", life).isEqualTo(expected.getLast());
    }
    new PosixDisk().deleteTree(life.home());
  }

  private static MvccStore open(StateDirectory state) {
    return MvccStore.open(RocksLife.ENGINES.open(state.live()), MvccConfig.defaults());
  }

  /** The output of one run. */
  private record Life(Path home, List<String> said) {
    static List<Life> in(List<String> lines) {
      var lives = new ArrayList<Life>();
      for (String line : lines) {
        if (line.startsWith(RocksLife.BEGINS)) {
          var home = Path.of(line.substring(RocksLife.BEGINS.length()));
          lives.add(new Life(home, new ArrayList<>()));
        }
        lives.getLast().said.add(line);
      }
      return lives;
    }

    /** A copy takes the place of a hard link that fails. */
    boolean onlyLostALink() {
      return home.toString().endsWith("-once") && said.get(failure()).startsWith(FAILED + "L ");
    }

    /** The line of the failure; -1 if nothing failed. */
    int failure() {
      return IntStream.range(0, said.size())
          .filter(line -> said.get(line).startsWith(FAILED))
          .findFirst()
          .orElse(-1);
    }
  }
}
