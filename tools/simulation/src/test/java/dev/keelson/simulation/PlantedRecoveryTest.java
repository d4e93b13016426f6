package dev.keelson.simulation;

import dev.keelson.api.command.MemberChange;
import dev.keelson.api.peer.Ping;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.raft.Consensus;
import dev.keelson.raft.role.TamperedLeaders;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.admin.Survivors;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.state.apply.MemberRegister;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The simulation finds mistakes with lost data, full disks and upgrades: mutants by their number in
 * testing.md.
 */
@Tag("MB-recover")
@Tag("full")
@Tag("safety")
class PlantedRecoveryTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  /** 61: the cluster goes on with a survivor that another one is ahead of. */
  private record TakesAStaleSurvivor() implements Planted {
    @Override
    public StoppedMember recoversOn(Survivors survivors) {
      return survivors.all().stream()
          .filter(member -> member != survivors.newest())
          .findFirst()
          .orElseThrow();
    }
  }

  /** 62: a member that lost its data is taken for the one that it was. */
  private record TrustsAnOldId() implements Planted {
    @Override
    public boolean isDiskKnown() {
      return false;
    }
  }

  /** 63: a member that lost its data votes as soon as the others have taken it back. */
  private record VotesAtOnce() implements Planted {
    private static final long PAUSE_NANOS = 2_000_000;

    @Override
    public Consensus.Factory consensus(SimulatedMember by) {
      return TamperedLeaders.PromotesAnyLearner::new;
    }

    @Override
    public void begins(World world, MemberLife life) {
      if (life.core().store().members().table().find(life.id()).isEmpty()) {
        ask(world, life);
      }
    }

    private static void ask(World world, MemberLife life) {
      world
          .leader()
          .flatMap(SimulatedMember::life)
          .ifPresent(leader -> leader.plan(0, () -> promote(leader, life.id())));
      life.plan(PAUSE_NANOS, () -> ask(world, life));
    }

    private static void promote(MemberLife leader, long id) {
      var table = leader.core().store().members().table();
      if (table.find(id).filter(Member::learner).isPresent()) {
        var next = table.with(table.find(id).orElseThrow().asVoter());
        leader
            .core()
            .replica()
            .change(
                MemberChange.newBuilder().setPromote(id).build(),
                MemberRegister.configurationOf(next.atVersion(next.version() + 1)),
                _ -> {});
      }
    }
  }

  /** 64: a member whose disk is low takes those of all others for low, too. */
  private record SeesNoRoomElsewhere() implements Planted {
    @Override
    public Ping heard(Ping sound) {
      return sound.toBuilder().clearHealth().setCondition(Ping.Condition.DISK_LOW).build();
    }
  }

  /** 65: a cluster that is upgraded does not wait for a member that is away. */
  private record AsksNobodyWhoIsAway() implements Planted {
    @Override
    public int spoken(int sound) {
      return sound == ClusterVersion.AWAY ? ClusterVersion.NEWEST : sound;
    }
  }

  /** 66: the newest of the members decides what the cluster speaks. */
  private record SpeaksTheNewest() implements Planted {
    @Override
    public int spoken(int sound) {
      return ClusterVersion.NEWEST;
    }
  }

  /** A member that has rejoined deletes the data that it moved aside. */
  private record DeletesItsOldData() implements Planted {
    @Override
    public void begins(World world, MemberLife life) {
      var member = life.member();
      try {
        member.disk().deleteTree(member.config().identity().dataDir().resolve("member.lost"));
        member.disk().syncDirectory(member.config().identity().dataDir());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Test
  @Tag("I32")
  void deletedOldDataIsFound() {
    Hunt.in(Template.UNMOUNTED_VOLUME, 0).mustFind(new DeletesItsOldData(), List.of("I32"));
  }

  /** Mutant 68: a member does not record how far its WAL is synced. */
  private record ForgetsItsSyncs() implements Planted {
    @Override
    public FaultPlan disk() {
      return (_, operation, path) ->
          operation == FaultPlan.Operation.WRITE && path.endsWith("SYNCED")
              ? FaultPlan.Verdict.LOSE
              : FaultPlan.Verdict.PROCEED;
    }
  }

  @Test
  void corruptionThatIsTakenForATornWriteIsFound() {
    Hunt.in(Template.CORRUPT_LAST_WRITE, 0).mustFind(new ForgetsItsSyncs(), List.of("I25", "I8"));
  }

  @Test
  void aStaleSurvivorIsFound() {
    Hunt.in(Template.LOST_QUORUM, 0).mustFind(new TakesAStaleSurvivor(), List.of("I7", "I5"));
  }

  @Test
  @Tag("MB-id")
  void anOldIdOnAnEmptyDiskIsFound() {
    Hunt.in(Template.WIPED_DISK, 0)
        .mustFind(new TrustsAnOldId(), List.of("I5", "I6", "I7", "I9", "I10", "I12", Hunt.MEMBER));
  }

  @Test
  @Tag("MB-rejoin")
  @Tag("I27")
  void aVoteBeforeTheDataIsFound() {
    Hunt.in(Template.REPLACED_DISK, 0).mustFind(new VotesAtOnce(), List.of("I27"));
  }

  @Test
  @Tag("I28")
  void anAlarmWithoutNeedIsFound() {
    Hunt.in(Template.LOW_DISKS, 0).mustFind(new SeesNoRoomElsewhere(), List.of("I28"));
  }

  @Test
  @Tag("I29")
  @Tag("UP-mixed")
  void aVersionThatOneMemberDoesNotKnowIsFound() {
    Hunt.in(Template.ROLLING_UPGRADE, 0).mustFind(new AsksNobodyWhoIsAway(), List.of("I29"));
    Hunt.in(Template.ROLLING_UPGRADE, 0).mustFind(new SpeaksTheNewest(), List.of("I29"));
  }
}
