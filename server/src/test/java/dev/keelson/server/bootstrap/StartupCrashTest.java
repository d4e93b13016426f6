package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.server.bootstrap.StartupCase.Flags;
import dev.keelson.server.bootstrap.StartupCase.Peers;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Crashes a start after each of its disk operations, and starts again. */
@Tag("safety")
@Tag("full")
class StartupCrashTest {
  @TempDir private Path root;

  static Stream<StartupCase> plans() {
    return Stream.concat(
        StartupDecisions.STARTS.stream().map(StartupDecisions.Row::example),
        Stream.of(
            new StartupCase("restored alone", Flags.NAMED_B, Peers.SILENT),
            new StartupCase("CURRENT lost", Flags.NEW, Peers.OFFER_STORE_AFTER_WAL),
            new StartupCase("diverged", Flags.NEW, Peers.OFFER_STORE),
            new StartupCase("missing", Flags.FORCE, Peers.SILENT),
            new StartupCase("missing", Flags.FORCE, Peers.KNOW_A),
            new StartupCase("snapshot half installed", Flags.RENAMED, Peers.SILENT),
            new StartupCase("excluded CONFLICT", Flags.NEW, Peers.SILENT),
            new StartupCase(
                "excluded FALSE_START, no client writes", Flags.EXISTING, Peers.ADDED_A),
            new StartupCase("separate WAL, WAL volume missing", Flags.WAL_DIR, Peers.KNOW_A),
            new StartupCase("separate WAL, data volume missing", Flags.WAL_DIR, Peers.KNOW_A),
            new StartupCase("separate WAL of its successor", Flags.WAL_DIR, Peers.REPLACED_A),
            new StartupCase("etcd", Flags.WAL_DIR, Peers.SILENT)));
  }

  @ParameterizedTest
  @MethodSource("plans")
  void everyPlanSurvivesACrashAfterEachOperation(StartupCase start) throws IOException {
    assertThat(crashEverywhere(start, Seeds.one(StartupCrashTest.class))).startsWith("starts");
  }

  static LongStream seeds() {
    return Seeds.of(StartupCrashTest.class, 1, 100);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void randomStartSurvivesACrashAfterEachOperation(long seed) throws IOException {
    var random = new SplittableRandom(seed);
    var directories = List.copyOf(DirectoryFixture.states().keySet());
    var start =
        new StartupCase(
            directories.get(random.nextInt(directories.size())),
            oneOf(random, Flags.values()),
            oneOf(random, Peers.recorded()));

    assertThat(crashEverywhere(start, seed)).isNotEmpty();
  }

  /** Returns the outcome without a crash. */
  private String crashEverywhere(StartupCase start, long seed) throws IOException {
    var whole = start.createDisk(root, seed);
    var data = dataIn(whole);
    long first = whole.operations();
    String expected = start.outcome(whole, root, () -> {});
    // A member that starts on its own data appends to it, which the outcome shows.
    boolean keepsOldData =
        !expected.matches("starts as (a|successor) .*") || expected.contains("member.lost");
    var random = new SplittableRandom(seed);
    for (long operation = first; operation < whole.operations(); operation++) {
      var survival = oneOf(random, Survival.values());
      var disk = start.createDisk(root, random.nextLong());
      disk.inject(FaultPlan.at(operation, FaultPlan.Verdict.CRASH_AFTER));
      var _ = catchThrowable(() -> start.outcome(disk, root, () -> {}));
      if (random.nextBoolean()) {
        disk.killProcess();
      } else {
        disk.powerLoss(survival);
      }

      boolean hasWal =
          StartupCase.files(disk, root).keySet().stream()
              .anyMatch(file -> file.toString().matches(".*/member/wal/.*\\.wal"));

      String outcome = start.outcome(disk, root, () -> {});

      String crash = "%s, crash after operation %d".formatted(start, operation - first);
      // The peers' URLs that the old data recorded are moved aside with it.
      boolean losesPeers =
          expected.contains("member.lost")
              && start.flags() != Flags.NEW
              && start.flags() != Flags.WAL_DIR;
      if (start.flags() == Flags.FORCE && expected.contains("WAL up to 0,") && hasWal) {
        // A first start counts as complete once its WAL exists, and the flag must then be removed.
        assertThat(outcome).as(crash).contains("already applied at an earlier start");
      } else if (!losesPeers) {
        assertThat(withoutFiles(outcome)).as(crash).isIn(allowedOutcomes(start, expected));
      }
      if (keepsOldData) {
        assertThat(dataIn(disk)).as(crash).containsAll(data);
      }
    }
    return expected;
  }

  /** A crash between a recovery entry and the new peer URL repeats the recovery entry. */
  private static List<String> allowedOutcomes(StartupCase start, String expected) {
    String usual = withoutFiles(expected);
    return start.directory().equals("etcd") && start.flags() == Flags.FORCE
        ? List.of(usual, usual.replace("WAL up to 22", "WAL up to 23"))
        : List.of(usual);
  }

  /** A crash may leave a temporary file. */
  private static String withoutFiles(String outcome) {
    return outcome.replaceFirst(", files .*", "");
  }

  /** The contents of the files of the store and the WAL, wherever they are. */
  private Set<ByteString> dataIn(SimulatedDisk disk) throws IOException {
    var files = StartupCase.files(disk, root);
    files
        .keySet()
        .removeIf(path -> !path.toString().matches(".*(\\.data|\\.wal|\\.wal\\.lost|/snap/db)"));
    return Set.copyOf(files.values());
  }

  private static <T> T oneOf(SplittableRandom random, T[] values) {
    return values[random.nextInt(values.length)];
  }
}
