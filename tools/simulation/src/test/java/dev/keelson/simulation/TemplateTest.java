package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each scenario causes what it is made for, and every invariant holds. */
@Tag("LE-renew")
@Tag("TM-wall")
@Tag("AU38")
@Tag("snap-crash")
@Tag("L14")
@Tag("I30")
@Tag("I31")
@Tag("I32")
@Tag("I40")
@Tag("MB-id")
@Tag("MB-recover")
@Tag("MB-rejoin")
@Tag("full")
@Tag("safety")
class TemplateTest {

  private static final int MANY_SEEDS = 40;

  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void reachesWhatItIsForWithoutBreakingAnInvariant(Template template) {
    var unseen = new HashSet<>(reached(template));
    Seeds.of(TemplateTest.class, 1).forEach(seed -> unseen.removeAll(run(template, seed)));
    // Fixed seeds, because a new one need not reach every state.
    for (int seed = 0; seed < MANY_SEEDS && !unseen.isEmpty(); seed++) {
      unseen.removeAll(run(template, seed));
    }
    assertThat(unseen).isEmpty();
  }

  /** Returns what happened in the run. */
  private static Set<String> run(Template template, long seed) {
    var result = Simulation.run(template.plan(seed));
    assertThat(result.failure().map(Simulation.Failure::report))
        .as("%s, seed %d", template, seed)
        .isEmpty();
    return result.counts().keySet();
  }

  private static List<String> reached(Template template) {
    return switch (template) {
      case FIGURE_EIGHT -> List.of("runs in which three leaders claimed a place in the log");
      case LONG_TAIL_MEETS_SNAPSHOT ->
          List.of("snapshots delivered", "crashes inside a disk operation");
      case POWER_LOSS_AT_A_RENAME ->
          List.of(
              "disk CRASH_BEFORE at RENAME, SWITCH",
              "disk CRASH_AFTER at RENAME, SWITCH",
              "crashes of all inside a disk operation");
      case VOTES_AFTER_A_PAUSE -> List.of("fault PAUSE", "fault KILL");
      case MEMBERS_AND_DYING_LEADERS -> List.of("voters added", "members removed");
      case READS_ACROSS_LEADERS -> List.of("reads", "fault TRANSFER", "transfers");
      case COMPACTION_AND_LATE_WATCHERS -> List.of("watches that met a compaction", "fault STALL");
      case LEASES_AND_PAUSED_LEADERS -> List.of("leases expired", "fault WALL_JUMP");
      case LEASES_AND_A_LEADER_THAT_HEARS_NOTHING -> List.of("leases renewed", "fault STALL");
      case LEASES_AND_LATE_ANSWERS -> List.of("leases renewed", "fault CLOG");
      case LEASES_RENEWED_BY_THE_NEXT_LEADER -> List.of("leases renewed", "leases expired");
      case LEASES_THAT_OUTLIVE_LEADERS -> List.of("leases ended by a third leader", "fault STALL");
      case FULL_AT_A_ROLL ->
          List.of("disk FULL at RENAME, LOG", "members that stopped over their disk");
      case PARTIAL_CONNECTIONS -> List.of("fault BRIDGE");
      case REPLACED_DISK -> List.of("members that vote again after they lost their data");
      case UNMOUNTED_VOLUME -> List.of("volumes that returned", "starts with old data kept aside");
      case CORRUPT_LAST_WRITE -> List.of("corrupt WAL ends", "starts with old data kept aside");
      case OLD_DISK_COPY -> List.of("old disk copies put back", "starts with old data kept aside");
      case TWO_PROCESSES_WITH_ONE_NAME ->
          List.of("members stopped while another process had their name");
      case SECOND_WIPE ->
          List.of("members wiped twice", "empty members that started under an old id");
      case GROWN_FROM_ONE ->
          List.of(
              "founders of a grown cluster wiped",
              "founders that a peer called during their start",
              "members that exited to rejoin");
      case FAULT_PAIRS -> List.of("lasting fault HUNG_WAL");
      case LOW_DISKS -> List.of("members that suspended replication");
      case ROLLING_UPGRADE ->
          List.of(
              "events in clusters that were upgraded", "events in clusters that were downgraded");
      case LOST_QUORUM -> List.of("clusters recovered on a survivor");
      case REFUSED_CERTIFICATES ->
          List.of(
              "certificates refused: EXPIRED",
              "certificates refused: REVOKED",
              "certificates refused: NEW_AUTHORITY",
              "certificates refused: FOR_SERVERS",
              "unfinished handshakes");
      case WIPED_DISK -> List.of("starts refused on a wiped disk");
      case LATE_MEMBER -> List.of("wiped members that their peers refused");
      case LYING_DISK -> List.of("starts refused after the disk had lied");
      case BAD_STORES ->
          List.of(
              "stores with a bad block that were replaced",
              "stores replaced during a start",
              "stores with read errors",
              "disk CRASH_BEFORE at RENAME, SWITCH");
      case POWER_LOSS_AHEAD_OF_THE_WAL -> List.of("starts with a store ahead of the WAL");
      case DAMAGE ->
          List.of(
              "damaged messages refused", "disk FLIP at a read, LOG", "starts refused over damage");
      default -> reachedByClients(template);
    };
  }

  private static List<String> reachedByClients(Template template) {
    return switch (template) {
      case QUOTA ->
          List.of(
              "stores closed by an alarm", "stores opened", "writes rejected for lack of space");
      case RIGHTS ->
          List.of(
              "rights taken away",
              "calls of a guest refused",
              "calls of a guest served",
              "authentication turned on again");
      case CLIENT_MEMORY ->
          List.of(
              "ticks with calls that wait for memory",
              "greedy calls evicted",
              "greedy calls canceled",
              "greedy calls that ended with OK",
              "greedy calls that ended with RESOURCE_EXHAUSTED",
              "greedy calls that ended with PERMISSION_DENIED");
      case LOCKS_AND_LATE_COMMANDS ->
          List.of(
              "locks acquired",
              "elections won",
              "lock keys that a retry took over",
              "leases that ended during a wait for a lock");
      default -> throw new AssertionError("list the events that " + template + " must reach");
    };
  }
}
