package dev.keelson.server.datadir;

import static dev.keelson.server.datadir.PeerIncarnations.Match.KNOWN;
import static dev.keelson.server.datadir.PeerIncarnations.Match.NEW;
import static dev.keelson.server.datadir.PeerIncarnations.Match.NOT_RESTORED;
import static dev.keelson.server.datadir.PeerIncarnations.Match.REPLACED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.SimulatedCrash;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("MB-id")
class PeerIncarnationsTest {
  private static final Path DIRECTORY = Path.of("/member");
  private static final long PEER = -7;
  private static final Member UNTOLD =
      new Member(PEER, "", List.of("http://a:1"), List.of(), false);

  private final SimulatedDisk disk = new SimulatedDisk(1);
  private MemberTable members = new MemberTable(1, List.of(UNTOLD));
  private boolean restored;

  @BeforeEach
  void makeTheDirectory() throws IOException {
    disk.createDirectories(DIRECTORY);
    disk.syncDirectory(Path.of("/"));
  }

  private PeerIncarnations open() throws IOException {
    return PeerIncarnations.open(disk, DIRECTORY, () -> members, restored);
  }

  @Test
  void theFirstDiskOfAPeerStaysAlsoWhenWeLosePower() throws IOException {
    var before = open();
    assertThat(before.matchOf(PEER, 0xa)).isEqualTo(NEW);
    before.remember(PEER, 0xa);
    before.remember(PEER, 0xb);
    disk.powerLoss(Survival.NOTHING);

    var after = open();

    assertThat(after.matchOf(PEER, 0xa)).isEqualTo(KNOWN);
    assertThat(after.matchOf(PEER, 0xb)).isEqualTo(REPLACED);
    assertThat(after.membersAsMet().find(PEER).orElseThrow().hasRun()).isTrue();
    assertThat(after.members().find(PEER).orElseThrow().hasRun()).isFalse();
  }

  @Test
  void whatTheLogTellsCountsMore() throws IOException {
    var disks = open();
    disks.remember(PEER, 0xa);

    members = members.with(UNTOLD.withIncarnation(0xb));

    assertThat(disks.matchOf(PEER, 0xa)).isEqualTo(REPLACED);
    assertThat(disks.matchOf(PEER, 0xb)).isEqualTo(KNOWN);
  }

  /** An empty majority would else begin a cluster for which the restored data is nothing. */
  @Test
  void theFirstPeersOfARestoredMemberMustBeRestoredToo() throws IOException {
    restored = true;
    var disks = open();
    long theirs = ServerIdentity.restored(1, PEER, 0xa).incarnation();

    assertThat(disks.matchOf(PEER, 0xa)).isEqualTo(NOT_RESTORED);
    assertThat(disks.matchOf(PEER, ServerIdentity.restored(2, PEER, 0xa).incarnation()))
        .isEqualTo(NOT_RESTORED);
    assertThat(disks.matchOf(PEER, theirs)).isEqualTo(NEW);
    assertThat(disks.matchOf(8, 0xa)).as("added later").isEqualTo(NEW);
    assertThat(disks.membersAsMet().find(PEER).orElseThrow().hasRun()).isTrue();

    disks.remember(PEER, theirs);

    assertThat(disks.matchOf(PEER, theirs)).isEqualTo(KNOWN);
    assertThat(disks.matchOf(PEER, 0xa)).isEqualTo(REPLACED);
  }

  /** The table may be older after a restart: the log is applied again from what was flushed. */
  @Test
  void whatTheLogToldIsForgottenOnceItIsOnDisk() throws IOException {
    open().remember(PEER, 0xa);
    var applied = members.with(UNTOLD.withIncarnation(0xa));
    members = applied;
    open().remember(8, 0xc);
    members = new MemberTable(1, List.of(UNTOLD));

    assertThat(open().matchOf(PEER, 0xb)).isEqualTo(NEW);
    assertThat(open().matchOf(8, 0xd)).isEqualTo(REPLACED);
  }

  @Test
  void aFullDiskLeavesAPeerOutside() throws IOException {
    var disks = open();
    disk.inject(FaultPlan.nth(FaultPlan.Operation.WRITE, 0, FaultPlan.Verdict.FAIL));

    disks.remember(PEER, 0xa);

    assertThat(disks.matchOf(PEER, 0xa)).isEqualTo(NEW);
    disks.remember(PEER, 0xa);
    assertThat(disks.matchOf(PEER, 0xa)).isEqualTo(KNOWN);
  }

  @Test
  void aCrashAtAnyStepLeavesOneOrTheOther() throws IOException {
    open().remember(8, 0xc);
    long next = 100;
    for (var survival : Survival.values()) {
      for (int step = 0; step < 5; step++) {
        disk.inject(FaultPlan.at(disk.operations() + step, FaultPlan.Verdict.CRASH_AFTER));
        long peer = next++;
        var disks = open();
        assertThatThrownBy(() -> disks.remember(peer, 0xa)).isInstanceOf(SimulatedCrash.class);
        disk.powerLoss(survival);
        disk.inject(FaultPlan.NONE);

        assertThat(open().matchOf(8, 0xd)).isEqualTo(REPLACED);
      }
    }
  }

  @Test
  void aDamagedFileIsRefused() throws IOException {
    open().remember(PEER, 0xa);
    try (var file = disk.open(DIRECTORY.resolve("PEERS"), Disk.Mode.WRITE)) {
      file.truncate(file.size() - 2);
    }

    assertThatThrownBy(this::open).hasMessageContaining("PEERS is corrupt");
  }

  /** A peer with another disk than it had would be told to go. */
  @Test
  void everyFlippedBitIsRefused() throws IOException {
    open().remember(PEER, 0xa);
    var file = DIRECTORY.resolve("PEERS");
    for (long bit = 0; bit < disk.contents(file).length * 8L; bit++) {
      disk.flipBit(file, bit);

      assertThatThrownBy(this::open).as("bit %d", bit).hasMessageContaining("PEERS is corrupt");

      disk.flipBit(file, bit);
    }
    assertThat(open().matchOf(PEER, 0xa)).isEqualTo(KNOWN);
  }
}
