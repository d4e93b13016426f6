package dev.keelson.simulation;

import static dev.keelson.simulation.LastingFault.Kind.ALL_WALS_HANG;
import static dev.keelson.simulation.LastingFault.Kind.CORRUPT;
import static dev.keelson.simulation.LastingFault.Kind.DOWN;
import static dev.keelson.simulation.LastingFault.Kind.HUNG_STORE;
import static dev.keelson.simulation.LastingFault.Kind.HUNG_WAL;
import static dev.keelson.simulation.LastingFault.Kind.LOST_LINKS;
import static dev.keelson.simulation.LastingFault.Kind.LOW_DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.peer.Ping;
import dev.keelson.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The members' reactions to two faults do no more harm than the faults. */
@Tag("I38")
@Tag("I39")
@Tag("full")
@Tag("safety")
class FaultPairTest {
  private static final long MILLI = 1_000_000;
  private static final long FAULT_AT = 4_000 * MILLI;

  private final QuietLogs quiet = new QuietLogs();

  /** Position 0 is the leader. */
  @SuppressWarnings("ImmutableEnumChecker") // the records hold unmodifiable lists
  enum Pair {
    HUNG_FOLLOWER_AND_LEADER_WITHOUT_TWO_LINKS(5, fault(HUNG_WAL, 1), fault(LOST_LINKS, 0, 3, 4)),
    HUNG_FOLLOWER_AND_LOW_DISK(3, fault(HUNG_WAL, 1), fault(LOW_DISK, 2)),
    LOW_DISK_AND_HUNG_FOLLOWER(3, fault(LOW_DISK, 2), fault(HUNG_WAL, 1)),
    MEMBER_DOWN_AND_LOW_DISK(3, fault(DOWN, 1), fault(LOW_DISK, 2)),
    MEMBER_DOWN_AND_CORRUPTION(3, fault(DOWN, 1), fault(CORRUPT, 2)),
    HUNG_FOLLOWER_AND_CORRUPTION(3, fault(HUNG_WAL, 1), fault(CORRUPT, 2)),
    SEPARATED_FOLLOWERS_AND_HUNG_LEADER(3, fault(LOST_LINKS, 1, 2), fault(HUNG_WAL, 0)),
    ALL_DISKS(3, fault(ALL_WALS_HANG, 0), fault(HUNG_STORE, 1)),
    SOLE_VOTER(1, fault(HUNG_WAL, 0), fault(LOW_DISK, 0));

    final int members;
    final LastingFault first;
    final LastingFault second;

    Pair(int members, LastingFault first, LastingFault second) {
      this.members = members;
      this.first = first;
      this.second = second;
    }
  }

  private static LastingFault fault(LastingFault.Kind kind, int victim, Integer... peers) {
    return new LastingFault(kind, victim, List.of(peers));
  }

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void knownPairsKeepBothInvariants(Pair pair) {
    for (long seed : Seeds.of(FaultPairTest.class, 1, 5).toArray()) {
      for (long gap : List.of(0L, Liveness.SETTLED_NANOS)) {
        assertThatCode(() -> run(pair, gap, seed, Planted.NOTHING))
            .as("seed %d, gap of %d ms", seed, gap / MILLI)
            .doesNotThrowAnyException();
      }
    }
  }

  @Test
  void drawnPairsKeepBothInvariants() {
    for (long seed : Seeds.of(FaultPairTest.class, 20, 500).toArray()) {
      var failure = Simulation.run(Template.FAULT_PAIRS.plan(seed)).failure();
      assertThat(failure.map(Simulation.Failure::report))
          .as("./dev simulate --template FAULT_PAIRS --seed %d --seeds 1", seed)
          .isEmpty();
    }
  }

  @Test
  void findsAMemberThatReliesOnAPeerWithAHungWal() {
    var bug = hearing(Ping.Health.Builder::clearConditions);

    assertThatThrownBy(() -> run(Pair.HUNG_FOLLOWER_AND_LOW_DISK, 0, 1, bug))
        .hasMessageContainingAll("I38: ", "suspended replication");
  }

  @Test
  void findsALeaderThatGivesWayToAMemberThatCannotBeElected() {
    var bug = altering(pong -> pong.toBuilder().clearHealth().build());

    assertThatThrownBy(() -> run(Pair.SEPARATED_FOLLOWERS_AND_HUNG_LEADER, 0, 1, bug))
        .hasMessageContainingAll("I38: ", "nobody else can be elected");
  }

  @Test
  void findsALeaderThatCannotCommitAndStays() {
    var bug = hearing(Ping.Health.Builder::clearSupporters);

    assertThatThrownBy(() -> run(Pair.HUNG_FOLLOWER_AND_LEADER_WITHOUT_TWO_LINKS, 0, 1, bug))
        .hasMessageContaining("I39: ");
  }

  private static Planted hearing(UnaryOperator<Ping.Health.Builder> mistake) {
    return altering(
        pong -> pong.toBuilder().setHealth(mistake.apply(pong.getHealth().toBuilder())).build());
  }

  private static Planted altering(UnaryOperator<Ping> mistake) {
    return new Planted() {
      @Override
      public Ping heard(Ping sound) {
        return mistake.apply(sound);
      }
    };
  }

  private static void run(Pair pair, long gap, long seed, Planted planted) {
    var settings =
        new Settings(
            pair.members,
            Plan.draw(seed).settings().sizes(),
            new Settings.Speeds(MILLI, MILLI, 50_000, 0, 0),
            Map.of(),
            new Settings.Load(3, 0, 0, 0, 100 * MILLI, 0, 0, 0, 0, 0, 0, 0, 0),
            new Settings.Tasks(1, 0, 0, 0, 0),
            FAULT_AT + gap + Liveness.CHECK_NANOS);
    var world = new World(new Plan(seed, settings, List.of()), planted);
    Runnable strike =
        () -> {
          var members = new ArrayList<>(world.members());
          var leader = world.leader().orElseThrow();
          members.remove(leader);
          members.addFirst(leader);
          world.liveness().checkPair(members, pair.first, pair.second, gap);
        };
    world.timeline().plan(FAULT_AT, World.CLIENTS, strike);
    world.run();
  }
}
