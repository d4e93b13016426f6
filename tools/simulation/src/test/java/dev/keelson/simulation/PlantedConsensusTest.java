package dev.keelson.simulation;

import dev.keelson.raft.Consensus;
import dev.keelson.raft.simulation.RaftMutant;
import dev.keelson.simulation.Fault.Kind;
import dev.keelson.simulation.Fault.Victim;
import dev.keelson.simulation.Ordeal.Blow;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/**
 * The simulation finds members with a wrong implementation of Raft: mutants 1 to 30 of
 * docs/internals/testing.md.
 */
@Tag("mutants")
@Tag("full")
@Tag("safety")
class PlantedConsensusTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  /** Runs that show a bug, and the invariant that must find it there. */
  private record Conviction(Hunt hunt, String invariant) {}

  private static Conviction conviction(RaftMutant mutant) {
    return switch (mutant) {
      case COUNTS_OLD_TERMS ->
          throw new IllegalArgumentException("it takes the speed of the core alone: " + mutant);
      case VOTES_BEFORE_DURABLE -> by("I2", 8, powerFailures(5).slow(10, 300));
      case ACKNOWLEDGES_BEFORE_DURABLE -> by("I10", 0, lonelyLeaders());
      case BELIEVES_ITS_DISK -> by("I6", 0, lonelyLeaders());
      case READS_ON_BELIEF -> by("I17", 1, lonelyLeaders());
      case READS_IN_ANY_TERM -> by("I17", 83, dyingLeaders(3, 2_500, 400).slow(30, 5));
      case REUSES_READ_ROUNDS ->
          by("I17", 6, leadersWhoHearOfThePast().withoutPatience(200).withClients(6));
      case KEEPS_WHAT_WAS_BEHIND_A_SNAPSHOT ->
          by("I3", 1, leadersWithALongTail().withoutPatience(50).withSnapshots());
      case TRUNCATES_TO_EACH_MESSAGE -> by("I9", 0, dyingLeaders(3, 1_500, 300));
      case ACKNOWLEDGES_ITS_OWN_END -> by("I10", 1, lonelyLeaders());
      case COUNTS_LATE_VOTES -> by("I1", 103, dyingLeaders(3, 2_000, 400).slow(800, 2));
      case VOTES_FOR_SHORT_LOGS -> by("I7", 42, lonelyLeaders());
      case SKIPS_THE_MATCH_CHECK -> by("I3", 37, lonelyLeaders());
      case COMMITS_UNVERIFIED -> by("I5", 3, leadersThatMissTwoOthers().slow(60, 2));
      case VOTES_ONCE_FOR_ALL -> by("liveness", 4, dyingLeaders(3, 3_000, 3_000).slow(5, 5));
      case FORGETS_ITS_VOTE -> by(Hunt.MEMBER, 1, dyingLeaders(3, 2_000, 400));
      case FORGETS_ITS_TERM -> new Conviction(Hunt.from(5), "I8");
      case ONE_LESS_THAN_A_MAJORITY -> by("I6", 2, lonelyLeaders());
      case APPLIES_THE_LAST_AGAIN -> by(Hunt.MEMBER, 0, dyingLeaders(3, 2_000, 400));
      case APPLIES_UNCOMMITTED -> by("I14", 0, lonelyLeaders());
      case CHANGES_AT_ONCE ->
          by("I11", 1, dyingLeaders(3, 1_500, 400).slow(50, 2).withChanges(30).withoutPatience(30));
      case REFUSES_WITHOUT_TEACHING -> by("liveness", 11, powerFailures(3).slow(10, 200));
      case STARTS_WITH_FORMER_MEMBERS ->
          by("I11", 2, dyingLeaders(3, 1_500, 400).slow(20, 20).withChanges(100));
      case NEW_VOTERS_DECIDE_ALONE ->
          by("I6", 9, dyingLeaders(4, 1_500, 600).slow(20, 20).withChanges(100));
      case COUNTS_ITSELF_THOUGH_GONE ->
          by("I6", 2, dyingLeaders(3, 1_500, 600).slow(20, 20).withChanges(100));
      case COUNTS_LEARNERS ->
          by("I6", 1, dyingLeaders(3, 1_500, 600).slow(20, 20).withChanges(100));
      case STANDS_THOUGH_A_LEARNER ->
          by("I12", 2, dyingLeaders(3, 2_500, 600).slow(20, 20).withChanges(100));
    };
  }

  private static Conviction by(String invariant, long seed, Ordeal ordeal) {
    return new Conviction(Hunt.through(ordeal, seed), invariant);
  }

  private static Ordeal lonelyLeaders() {
    return Ordeal.of(3, 3_500, new Blow(0, Kind.ISOLATE, Victim.LEADER, 2_800));
  }

  private static Ordeal dyingLeaders(int voters, long everyMillis, long downMillis) {
    return Ordeal.of(voters, everyMillis, new Blow(0, Kind.KILL, Victim.LEADER, downMillis));
  }

  /** An isolated leader returns when another's successor leads. */
  private static Ordeal leadersThatMissTwoOthers() {
    return Ordeal.of(
        3,
        6_500,
        new Blow(0, Kind.ISOLATE, Victim.LEADER, 5_000),
        new Blow(2_300, Kind.KILL, Victim.LEADER, 200));
  }

  /**
   * If the leader is the first member, it gets the second's answers when another may lead already,
   * and nothing from the third.
   */
  private static Ordeal leadersWhoHearOfThePast() {
    return Ordeal.of(
        3,
        4_000,
        new Blow(0, Kind.CLOG, Victim.ANY, 1_700, 1),
        new Blow(0, Kind.CUT, Victim.ANY, 3_000, 2),
        new Blow(200, Kind.MUTE, Victim.LEADER, 3_000));
  }

  /**
   * The leader still takes proposals that it cannot replicate; then it does not even receive the
   * next leader's messages.
   */
  private static Ordeal leadersWithALongTail() {
    return Ordeal.of(
        3,
        3_500,
        new Blow(0, Kind.MUTE, Victim.LEADER, 2_100),
        new Blow(500, Kind.DEAF, Victim.LEADER, 1_600));
  }

  /** All members lose power at once, hardly later than an election can have ended. */
  private static Ordeal powerFailures(int voters) {
    return Ordeal.of(voters, 1_300, new Blow(0, Kind.POWER_LOSS_OF_ALL, Victim.ANY, 8));
  }

  private record Mistaken(RaftMutant mutant) implements Planted {
    @Override
    public Consensus.Factory consensus(SimulatedMember by) {
      return mutant;
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource(mode = Mode.EXCLUDE, names = "COUNTS_OLD_TERMS")
  void isFoundByTheInvariantThatIsThereForIt(RaftMutant mutant) {
    var conviction = conviction(mutant);
    conviction.hunt.mustFind(new Mistaken(mutant), List.of(conviction.invariant));
  }
}
