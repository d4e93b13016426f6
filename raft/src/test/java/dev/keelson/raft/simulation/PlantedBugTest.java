package dev.keelson.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.RaftNode;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.raft.SeededRandom;
import dev.keelson.raft.membership.Configuration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that the checkers find bugs: the mutants of docs/internals/testing.md. */
@Tag("mutants")
@Tag("full")
@Tag("safety")
public class PlantedBugTest {
  private static final long MAX_SEEDS = 5_000;
  private static final int MANY_TICKS = 2_000;

  /** The kind of group around the bug. */
  enum Group {
    VOTERS {
      @Override
      Configuration birth(long seed) {
        return ScriptedMember.votersTo(seed % 2 == 0 ? 3 : 5);
      }

      @Override
      Faults faults(long seed) {
        return Faults.draw(new SeededRandom(~seed));
      }
    },
    WITH_A_LEARNER {
      @Override
      Configuration birth(long seed) {
        return new Configuration(List.of(1L, 2L, 3L), List.of(), List.of(4L));
      }

      @Override
      Faults faults(long seed) {
        return Faults.draw(new SeededRandom(~seed));
      }
    },
    CHANGING {
      @Override
      Configuration birth(long seed) {
        return ScriptedMember.votersTo(1 + (int) (seed % 4));
      }

      @Override
      Faults faults(long seed) {
        return Faults.draw(new SeededRandom(~seed)).withMembershipChanges(2);
      }
    };

    abstract Configuration birth(long seed);

    abstract Faults faults(long seed);

    SimulatedCluster cluster(long seed, RaftMutant mutant) {
      return new SimulatedCluster(seed, birth(seed), faults(seed), mutant);
    }

    /** The invariant that is violated in this run, if there is one. */
    Optional<String> broken(long seed, RaftMutant mutant) {
      try {
        cluster(seed, mutant).run(4_000);
        return Optional.empty();
      } catch (SafetyViolation violation) {
        return Optional.of(violation.invariant());
      }
    }
  }

  /**
   * How a bug is found.
   *
   * @param seed to try first, which keeps the search short while nothing changes
   * @param invariant that must be violated; others do not count
   */
  record Conviction(RaftMutant mutant, Group group, long seed, String invariant) {
    @Override
    public String toString() {
      return mutant + ", first at seed " + seed + ", by " + invariant;
    }

    boolean follows(long fromSeed) {
      return group.broken(fromSeed, mutant).filter(invariant::equals).isPresent();
    }
  }

  private static Conviction of(RaftMutant mutant, long seed, String invariant) {
    return new Conviction(mutant, Group.VOTERS, seed, invariant);
  }

  private static Conviction whileChanging(RaftMutant mutant, long seed, String invariant) {
    return new Conviction(mutant, Group.CHANGING, seed, invariant);
  }

  static Stream<Conviction> convictions() {
    return Stream.of(
        of(RaftMutant.VOTES_BEFORE_DURABLE, 0, "I2"),
        of(RaftMutant.COUNTS_OLD_TERMS, 434, "I7"),
        of(RaftMutant.ACKNOWLEDGES_BEFORE_DURABLE, 0, "I10"),
        of(RaftMutant.BELIEVES_ITS_DISK, 0, "I6"),
        of(RaftMutant.READS_ON_BELIEF, 2, "I17"),
        of(RaftMutant.READS_IN_ANY_TERM, 2, "I17"),
        of(RaftMutant.REUSES_READ_ROUNDS, 2806, "I17"),
        of(RaftMutant.KEEPS_WHAT_WAS_BEHIND_A_SNAPSHOT, 28, "I3"),
        of(RaftMutant.TRUNCATES_TO_EACH_MESSAGE, 0, "I9"),
        of(RaftMutant.ACKNOWLEDGES_ITS_OWN_END, 0, "I10"),
        of(RaftMutant.COUNTS_LATE_VOTES, 121, "I1"),
        of(RaftMutant.VOTES_FOR_SHORT_LOGS, 4, "I7"),
        of(RaftMutant.SKIPS_THE_MATCH_CHECK, 3, "I3"),
        of(RaftMutant.COMMITS_UNVERIFIED, 5, "I5"),
        of(RaftMutant.FORGETS_ITS_VOTE, 40, "I2"),
        of(RaftMutant.FORGETS_ITS_TERM, 4, "I2"),
        of(RaftMutant.ONE_LESS_THAN_A_MAJORITY, 1, "I6"),
        of(RaftMutant.APPLIES_THE_LAST_AGAIN, 2, "I16"),
        of(RaftMutant.APPLIES_UNCOMMITTED, 0, "I13"),
        whileChanging(RaftMutant.CHANGES_AT_ONCE, 0, "I11"),
        whileChanging(RaftMutant.STARTS_WITH_FORMER_MEMBERS, 4, "I11"),
        whileChanging(RaftMutant.NEW_VOTERS_DECIDE_ALONE, 8, "I6"),
        whileChanging(RaftMutant.COUNTS_ITSELF_THOUGH_GONE, 2, "I6"),
        new Conviction(RaftMutant.COUNTS_LEARNERS, Group.WITH_A_LEARNER, 0, "I6"),
        new Conviction(RaftMutant.STANDS_THOUGH_A_LEARNER, Group.WITH_A_LEARNER, 5, "I12"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("convictions")
  @Tag("I11")
  @Tag("I12")
  void mistakeBreaksTheInvariantThatIsThereForIt(Conviction conviction) {
    if (!conviction.follows(conviction.seed)) {
      var seed = LongStream.range(0, MAX_SEEDS).filter(conviction::follows).findFirst();
      System.out.printf("%s: shown by seed %s now%n", conviction, seed);
      assertThat(seed).isPresent();
    }
  }

  /** Mutant 15 violates no invariant, but the group makes no progress. */
  @Test
  void groupDoesNotRecoverIfAVoteIsForEver() {
    var seeds = LongStream.concat(LongStream.of(3), LongStream.range(0, MAX_SEEDS));

    assertThat(seeds.filter(PlantedBugTest::staysBroken).findFirst()).isPresent();
  }

  private static boolean staysBroken(long seed) {
    var cluster = Group.VOTERS.cluster(seed, RaftMutant.VOTES_ONCE_FOR_ALL);
    cluster.run(4_000);
    cluster.heal();
    cluster.run(1_500);
    cluster.stopClients();
    return cluster.settle(20_000) >= 20_000;
  }

  @Test
  void refusedPreVoteTeachesTheTermSoThatSomebodyCanLead() {
    for (long seed = 0; seed < 20; seed++) {
      assertThat(new TwoOfThree(seed, RaftNode::restore).findsALeader(MANY_TICKS)).isTrue();
    }
  }

  /** Mutant 25. */
  @Test
  void nobodyEverLeadsIfARefusedPreVoteDoesNotTeachTheTerm() {
    assertThat(new TwoOfThree(0, RaftMutant.REFUSES_WITHOUT_TEACHING).findsALeader(MANY_TICKS))
        .isFalse();
  }
}
