package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.FileJournal;
import dev.keelson.machine.testing.FileJournal.Step;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store on the real engine runs once while all its file operations are recorded. They are then
 * repeated up to each single operation: that is what a kill or a power failure would have left
 * there. The files must open as the store after one entry, none older than was promised.
 */
@Tag("kv-kill")
@Tag("snap-crash")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("DU-apply")
@Tag("full")
@Tag("safety")
class RocksStepTest {
  /**
   * The number of states in each test; beyond that, only every n-th is checked. {@code
   * -Dkeelson.rocks.steps=9999} checks all.
   */
  private static final int MOST_LOOKED_AT = Integer.getInteger("keelson.rocks.steps", 200);

  private final List<SteadyWork.Result> expected = SteadyWork.results(RocksLife.LAST);
  private Path directory = Path.of("");
  private Path root = directory;
  private FileJournal journal;

  @BeforeAll
  void liveOnce(@TempDir Path scratch) throws Exception {
    directory = scratch;
    var process = new WatchedProcess(scratch);
    root = process.root();
    journal = process.journal();
  }

  /** Otherwise the other tests would check states that never existed. */
  @Test
  void theJournalTellsAllThatWasDone() throws IOException {
    Path told = directory.resolve("told");
    journal.copy(journal.replay(journal.steps().size(), 1), told);
    assertThat(contents(told)).isEqualTo(contents(root));
    assertThat(journal.steps())
        .hasAtLeastOneElementOfType(Step.Linked.class)
        .hasAtLeastOneElementOfType(Step.Renamed.class)
        .hasAtLeastOneElementOfType(Step.Deleted.class)
        .hasAtLeastOneElementOfType(Step.Synced.class);
  }

  @Test
  void aKillBetweenAnyTwoOperationsLosesNothingPromised() throws IOException {
    for (int count : thinned(pointsAfter(RocksStepTest::isSeenByProcesses))) {
      check(journal.replay(count, count), count, "killed");
    }
  }

  /** Everything that was not synced is lost. */
  @Test
  void aLossOfPowerBetweenAnyTwoOperationsLosesNothingPromised() throws IOException {
    // The state after a power failure changes only with a sync.
    for (int count : thinned(pointsAfter(step -> step instanceof Step.Synced))) {
      check(afterPowerLoss(count, Survival.NOTHING), count, "power lost");
    }
  }

  /**
   * Any part of the unsynced data survives, even later sectors of a write without earlier ones. The
   * engine may then refuse its list of files, but must never show a part of the store.
   */
  @Test
  void whateverALossOfPowerTearsIsWholeOrRefused() throws IOException {
    int refused = 0;
    var points = thinned(pointsAfter(step -> true));
    for (int count : points) {
      try {
        check(afterPowerLoss(count, Survival.TORN), count, "torn");
      } catch (EngineException e) {
        assertThat(e.isDamage()).as(e.getMessage()).isTrue();
        refused++;
      }
    }
    assertThat(refused).isLessThan(points.size() / 10);
  }

  private SimulatedDisk afterPowerLoss(int count, Survival survival) throws IOException {
    var disk = journal.replay(count, count);
    disk.powerLoss(survival);
    return disk;
  }

  private static boolean isSeenByProcesses(Step step) {
    return switch (step) {
      case Step.Opened opened -> opened.create() || opened.truncate();
      case Step.Synced _, Step.Told _ -> false;
      case Step.Written _,
          Step.Resized _,
          Step.Renamed _,
          Step.Linked _,
          Step.Deleted _,
          Step.DirectoryMade _ ->
          true;
    };
  }

  /** The number of steps before each step of interest, and 0. */
  private List<Integer> pointsAfter(Predicate<Step> isOfInterest) {
    return IntStream.rangeClosed(0, journal.steps().size())
        .filter(count -> count == 0 || isOfInterest.test(journal.steps().get(count - 1)))
        .boxed()
        .toList();
  }

  private static List<Integer> thinned(List<Integer> points) {
    int each = Math.ceilDiv(points.size(), MOST_LOOKED_AT);
    return IntStream.range(0, points.size())
        .filter(number -> number % each == 0)
        .mapToObj(points::get)
        .toList();
  }

  private void check(SimulatedDisk disk, int count, String how) throws IOException {
    Path copy = directory.resolve("copy");
    var posix = new PosixDisk();
    posix.deleteTree(copy);
    journal.copy(disk, copy);
    String when =
        "%s after step %d, %s"
            .formatted(how, count, count == 0 ? "none" : journal.steps().get(count - 1));
    var state = StateDirectory.open(posix, copy.resolve("state"));
    try (var found = MvccStore.open(RocksLife.ENGINES.open(state.live()), MvccConfig.defaults())) {
      int applied = Math.toIntExact(found.applied().index());
      assertThat((long) applied).as(when).isGreaterThanOrEqualTo(journal.lastTold(count));
      assertThat(SteadyWork.Result.of(found)).as(when).isEqualTo(expected.get(applied));
      assertThat(Audits.differenceIn(found)).as(when).isEmpty();
    }
  }

  private static List<String> contents(Path from) throws IOException {
    var found = new ArrayList<String>();
    try (var files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        String name = file.getFileName().toString();
        if (!name.startsWith("LOG") && !name.equals("LOCK")) {
          var bytes = dev.keelson.raft.Bytes.wrap(Files.readAllBytes(file));
          found.add(from.relativize(file) + " " + bytes.length() + " " + bytes.hashCode());
        }
      }
    }
    return found;
  }
}
