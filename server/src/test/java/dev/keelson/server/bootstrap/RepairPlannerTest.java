package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ReadFaults;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupCase.Flags;
import dev.keelson.server.bootstrap.StartupCase.Peers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RepairPlannerTest {
  private final StartupCase start = new StartupCase("corrupt MEMBER", Flags.NEW, Peers.KNOW_A);

  @TempDir private Path root;

  @Test
  void fourthRejoinWaitsForTheOperator() throws IOException, StartException {
    var disk = start.createDisk(root, 1);
    for (String name : List.of("member.lost", "member.lost.2", "member.lost.3")) {
      assertThat(start.decide(disk, root)).isInstanceOf(StartupPlan.Repair.class);
      Path copy = root.resolve("data").resolve(name);
      disk.createDirectories(copy);
      disk.plant(copy.resolve("CORRUPT"), new byte[0]);
    }

    assertThat(start.outcome(disk, root, () -> {}))
        .contains("exits with 72", "limit of 3 corrupt copies");
  }

  @ParameterizedTest
  @EnumSource(names = {"FLIP", "FAIL"})
  void oneWrongReadDiscardsNothing(ReadFaults.Verdict verdict) throws IOException {
    var intact = new StartupCase("member", Flags.NEW, Peers.KNOW_A);
    for (int wrong = 0; wrong < 40; wrong++) {
      int chosen = wrong;
      var reads = new AtomicInteger();
      var disk = intact.createDisk(root, wrong);
      disk.injectReads(
          (_, _) -> reads.getAndIncrement() == chosen ? verdict : ReadFaults.Verdict.PROCEED);

      assertThat(intact.outcome(disk, root, () -> {}))
          .as("read " + wrong)
          .doesNotContain("member.lost");
    }
  }

  @ParameterizedTest
  @CsvSource({"3, true", "110, true", "130, false"})
  void readErrorCostsTheIdOnlyAfterTwoMinutes(int seconds, boolean keepsId) throws Exception {
    var intact = new StartupCase("member", Flags.NEW, Peers.KNOW_A);
    var disk = intact.createDisk(root, 1);
    var clock = new ManualClock();
    long end = clock.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    disk.injectReads(
        ReadFaults.of(
            file ->
                file.toString().endsWith(".wal")
                    && clock.nanoTime() < end
                    && !disk.isDirectory(root.resolve("data/member.lost")),
            ReadFaults.Verdict.FAIL));

    assertThat(intact.startAndWait(disk, root, clock) == DirectoryFixture.ID).isEqualTo(keepsId);
  }

  @Test
  void lostStoreIsReplacedWithoutTruncatingTheWal() throws IOException {
    var lost = new StartupCase("CURRENT lost", Flags.NO_REJOIN, Peers.OFFER_STORE);

    assertThat(lost.outcome(lost.createDisk(root, 1), root, () -> {}))
        .startsWith("starts as a ")
        .contains("WAL up to " + DirectoryFixture.LAST_INDEX + ",");
  }

  @Test
  void passingReadErrorOfTheWalDoesNotTurnAReplacementIntoARejoin() throws Exception {
    var diverged = new StartupCase("diverged", Flags.NEW, Peers.OFFER_STORE);
    var disk = diverged.createDisk(root, 1);
    var clock = new ManualClock();
    long end = clock.nanoTime() + TimeUnit.SECONDS.toNanos(3);
    disk.injectReads(
        ReadFaults.of(
            file -> file.toString().endsWith(".wal") && clock.nanoTime() < end,
            ReadFaults.Verdict.FAIL));

    assertThat(diverged.startAndWait(disk, root, clock)).isEqualTo(DirectoryFixture.ID);
  }

  @Test
  void repairNeverFillsTheDisk() throws IOException {
    var disk = start.createDisk(root, 1);
    disk.limitTo(100 << 20);

    assertThat(start.outcome(disk, root, () -> {}))
        .contains("exits with 72", "MiB of free disk space");
  }
}
