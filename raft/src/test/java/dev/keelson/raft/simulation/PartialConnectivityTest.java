package dev.keelson.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Input;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftNode;
import dev.keelson.raft.Role;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.raft.SeededRandom;
import dev.keelson.testing.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Elections when some members cannot reach each other: one test for each line of the liveness table
 * (LV-bound: another leader serves soon). Time is virtual, so that bounds are exact; E, the
 * election timeout, is 100 ms here.
 */
@Tag("LV-bound")
@Tag("safety")
class PartialConnectivityTest {
  private static final long E_MILLIS = 100;
  private static final long LONG_MILLIS = 50 * E_MILLIS;

  static LongStream seeds() {
    return Seeds.of(PartialConnectivityTest.class, 3, 20);
  }

  private static SimulatedCluster healthy(long seed, int size) {
    var calm = Faults.draw(new SeededRandom(seed)).healed();
    var cluster =
        new SimulatedCluster(seed, ScriptedMember.votersTo(size), calm, RaftNode::restore);
    awaitLeader(cluster, 10 * E_MILLIS);
    cluster.run(2 * E_MILLIS);
    return cluster;
  }

  private static Optional<SimulatedMember> leader(SimulatedCluster cluster) {
    return cluster.members().stream()
        .filter(member -> member.isUp() && member.status().isLeader())
        .max((one, other) -> Long.compare(one.status().term(), other.status().term()));
  }

  /** The time until a leader of a later term exists. */
  private static long awaitLeaderAfter(SimulatedCluster cluster, long term, long limitMillis) {
    for (long millis = 0; millis <= limitMillis; millis++) {
      if (leader(cluster).filter(member -> member.status().term() > term).isPresent()) {
        return millis;
      }
      cluster.run(1);
    }
    throw new AssertionError("no leader after term " + term + ": " + cluster.members());
  }

  private static SimulatedMember awaitLeader(SimulatedCluster cluster, long limitMillis) {
    awaitLeaderAfter(cluster, 0, limitMillis);
    return leader(cluster).orElseThrow();
  }

  private static List<SimulatedMember> others(SimulatedCluster cluster, SimulatedMember one) {
    return cluster.members().stream().filter(member -> member.id() != one.id()).toList();
  }

  private static void cutBothWays(SimulatedCluster cluster, long one, long other) {
    cluster.network().cut(one, other);
    cluster.network().cut(other, one);
  }

  /** The same leader stays in its term for long, and commits entries. */
  private static void staysInOffice(SimulatedCluster cluster, SimulatedMember leader) {
    long term = leader.status().term();
    long committed = cluster.checker().committedIndex();
    cluster.run(LONG_MILLIS);
    assertThat(leader.status().isLeader()).as("%s", cluster.members()).isTrue();
    assertThat(leader.status().term()).isEqualTo(term);
    assertThat(cluster.checker().committedIndex()).isGreaterThan(committed);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("raft-5.2")
  void aLeaderThatDiesIsReplacedSoon(long seed) {
    var cluster = healthy(seed, 3);
    var dead = leader(cluster).orElseThrow();
    long term = dead.status().term();

    dead.crash();

    // Some votes are split, which costs another timeout.
    assertThat(awaitLeaderAfter(cluster, term, 10 * E_MILLIS)).isLessThanOrEqualTo(5 * E_MILLIS);
    staysInOffice(cluster, leader(cluster).orElseThrow());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("raft-3.10")
  void aLeaderThatHandsOverIsReplacedWithinThreeTenthsOfAnElectionTimeout(long seed) {
    var cluster = healthy(seed, 3);
    var old = leader(cluster).orElseThrow();
    long term = old.status().term();

    old.offer(new Input.TransferLeadership(Input.TransferLeadership.ANY_VOTER));

    assertThat(awaitLeaderAfter(cluster, term, 10 * E_MILLIS))
        .isLessThanOrEqualTo(3 * E_MILLIS / 10);
    cluster.run(E_MILLIS);
    assertThat(old.status().isLeader()).isFalse();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("TM-pause")
  void aLeaderThatStandsDownIsReplacedSoon(long seed) {
    var cluster = healthy(seed, 5);
    var old = leader(cluster).orElseThrow();
    long term = old.status().term();

    old.offer(new Input.StepDown());

    // At once, unless the transfer's target lacks an entry.
    assertThat(awaitLeaderAfter(cluster, term, 10 * E_MILLIS)).isLessThanOrEqualTo(3 * E_MILLIS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aMinorityThatDiesChangesNothing(long seed) {
    var cluster = healthy(seed, 5);
    var leader = leader(cluster).orElseThrow();

    others(cluster, leader).stream().limit(2).forEach(SimulatedMember::crash);

    staysInOffice(cluster, leader);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aFollowerThatHearsNothingDoesNotDeposeTheLeader(long seed) {
    var cluster = healthy(seed, 3);
    var leader = leader(cluster).orElseThrow();
    var deaf = others(cluster, leader).getFirst();

    others(cluster, deaf).forEach(other -> cluster.network().cut(other.id(), deaf.id()));

    staysInOffice(cluster, leader);
    cluster.network().healAll();
    staysInOffice(cluster, leader);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aFollowerThatIsNotHeardDoesNotDeposeTheLeader(long seed) {
    var cluster = healthy(seed, 3);
    var leader = leader(cluster).orElseThrow();
    var mute = others(cluster, leader).getFirst();

    others(cluster, mute).forEach(other -> cluster.network().cut(mute.id(), other.id()));

    staysInOffice(cluster, leader);
    cluster.network().healAll();
    staysInOffice(cluster, leader);
  }

  /** Its log and term did not change meanwhile: the other members do not notice it. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("raft-9.6")
  void anIsolatedFollowerThatComesBackDisturbsNobody(long seed) {
    var cluster = healthy(seed, 3);
    var leader = leader(cluster).orElseThrow();
    var isolated = others(cluster, leader).getFirst();

    others(cluster, isolated).forEach(other -> cutBothWays(cluster, isolated.id(), other.id()));

    staysInOffice(cluster, leader);
    assertThat(isolated.status().term()).isEqualTo(leader.status().term());
    assertThat(isolated.status().hasLeader()).isFalse();
    cluster.network().healAll();
    staysInOffice(cluster, leader);
    assertThat(isolated.status().leaderId()).isEqualTo(leader.id());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("raft-6.2")
  void aLeaderThatHearsNothingStepsDownWithinTwoElectionTimeouts(long seed) {
    var cluster = healthy(seed, 3);
    var deaf = leader(cluster).orElseThrow();
    long term = deaf.status().term();

    others(cluster, deaf).forEach(other -> cluster.network().cut(other.id(), deaf.id()));

    cluster.run(2 * E_MILLIS + 2 * SimulatedCluster.TICK_MICROS / 1_000);
    assertThat(deaf.status().isLeader()).isFalse();
    awaitLeaderAfter(cluster, term, 5 * E_MILLIS);
    staysInOffice(cluster, leader(cluster).orElseThrow());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aChainOfThreeHasAStableLeader(long seed) {
    var cluster = healthy(seed, 3);
    long middle = 1 + seed % 3;
    long left = middle % 3 + 1;
    long right = left % 3 + 1;

    cutBothWays(cluster, left, right);

    cluster.run(5 * E_MILLIS);
    staysInOffice(cluster, leader(cluster).orElseThrow());
  }

  /** Five members in the shape of a star: a leader stays, whether it is the centre or a ray. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aBridgeBetweenTwoHalvesKeepsALeader(long seed) {
    var cluster = healthy(seed, 5);

    for (long left = 1; left <= 2; left++) {
      for (long right = 4; right <= 5; right++) {
        cutBothWays(cluster, left, right);
      }
    }

    cluster.run(5 * E_MILLIS);
    staysInOffice(cluster, leader(cluster).orElseThrow());
  }

  /**
   * No leader is promised here: the only member that reaches a majority lacks committed entries.
   * None may lead, and nothing is lost; as soon as another member reaches a majority, it leads.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void anOutdatedMemberInTheMiddleIsNotElected(long seed) {
    var cluster = healthy(seed, 5);
    var leader = leader(cluster).orElseThrow();
    var outdated = others(cluster, leader).getFirst();
    others(cluster, outdated).forEach(other -> cutBothWays(cluster, outdated.id(), other.id()));
    staysInOffice(cluster, leader);

    cluster.network().healAll();
    var rays = others(cluster, outdated);
    for (var one : rays) {
      rays.stream()
          .filter(other -> other.id() > one.id())
          .forEach(other -> cutBothWays(cluster, one.id(), other.id()));
    }
    // The only ray that still leads would bring the centre up to date, so it crashes.
    leader.crash();
    cluster.run(LONG_MILLIS);
    assertThat(leader(cluster)).as("%s", cluster.members()).isEmpty();

    cluster.network().healAll();
    awaitLeader(cluster, 5 * E_MILLIS);
  }

  /**
   * Without learning the later term, the only electable member would campaign in an old term for
   * ever.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("raft-9.6")
  void aRefusedPreVoteTeachesTheHigherTerm(long seed) {
    var cluster = healthy(seed, 3);
    var leader = leader(cluster).orElseThrow();
    var behind = others(cluster, leader).getFirst();
    var other = others(cluster, leader).getLast();
    others(cluster, behind).forEach(peer -> cutBothWays(cluster, behind.id(), peer.id()));
    for (int times = 0; times < 5; times++) {
      long term = behind.status().term();
      behind.offer(new Input.Receive(new Message.TimeoutNow(leader.id(), behind.id(), term)));
      cluster.run(3 * E_MILLIS);
    }
    assertThat(behind.status().term()).isGreaterThan(leader.status().term());

    leader.crash();
    cluster.network().healAll();

    long electedAfter = awaitLeaderAfter(cluster, behind.status().term() - 1, 10 * E_MILLIS);
    assertThat(electedAfter).isLessThanOrEqualTo(5 * E_MILLIS);
    assertThat(other.status().role()).isEqualTo(Role.LEADER);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void afterAllLinksHealThereIsOneLeaderWithinThreeElectionTimeouts(long seed) {
    var cluster = healthy(seed, 5);
    for (long one = 1; one <= 5; one++) {
      for (long other = one + 1; other <= 5; other++) {
        cutBothWays(cluster, one, other);
      }
    }
    cluster.run(LONG_MILLIS);
    assertThat(leader(cluster)).isEmpty();

    cluster.network().healAll();

    awaitLeader(cluster, 3 * E_MILLIS);
    staysInOffice(cluster, leader(cluster).orElseThrow());
  }
}
