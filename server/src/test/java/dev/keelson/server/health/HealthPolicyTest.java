package dev.keelson.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.peer.Ping;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.cluster.NotReadyReason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the decisions of all members, for every pair of faults, with a model of the cluster. */
@Tag("I38")
@Tag("I39")
@Tag("DK-policy")
@Tag("safety")
class HealthPolicyTest {
  private static final long LEADER = 1;
  private static final long STALL = 20_000;

  /** One decision per second, for longer than any timer of the policy. */
  private static final HealthPolicy POLICY = new HealthPolicy(1_000, 1_000, true);

  private static final int TICKS = 12;

  private enum Kind {
    NONE,
    DOWN,
    HUNG_WAL,
    HUNG_STORE,
    SLOW_DISK,
    LOW_DISK,
    CORRUPT,
    JOINING,
    /** It is receiving a snapshot. */
    LOG_BEHIND,
    /** It has lost its link to the last member. */
    LOST_LINK,
    LOST_TWO_LINKS
  }

  private record Fault(Kind kind, long member) {}

  @ParameterizedTest(name = "{0} members, reports of 0.3.0: {1}")
  @CsvSource({"1, false", "2, false", "3, false", "4, false", "5, false", "3, true", "5, true"})
  void noPairOfFaultsCausesALargerReaction(int size, boolean oldReports) {
    var faults = new ArrayList<Fault>();
    for (var kind : Kind.values()) {
      // The leader's own log is never behind, and the other faults of followers are alike.
      LongStream.rangeClosed(1, Math.min(size, 3))
          .filter(id -> id != LEADER || (kind != Kind.DOWN && kind != Kind.LOG_BEHIND))
          .forEach(id -> faults.add(new Fault(kind, id)));
    }
    for (int i = 0; i < faults.size(); i++) {
      for (var second : faults.subList(i, faults.size())) {
        var cluster = new Cluster(size, List.of(faults.get(i), second), oldReports);
        cluster.run();
        cluster.checkDepartures();
        if (!oldReports) {
          cluster.checkLeader();
          cluster.checkReactions();
        }
      }
    }
  }

  /** Member 1 stays the leader, whatever it decides. */
  private static final class Cluster {
    private final List<Long> ids;
    private final List<Fault> faults;
    private final boolean oldReports;
    private final Configuration configuration;
    private final Map<Long, Decision> decisions = new HashMap<>();
    private final List<Leadership> handovers = new ArrayList<>();

    Cluster(int size, List<Fault> faults, boolean oldReports) {
      this.ids = LongStream.rangeClosed(1, size).boxed().toList();
      this.faults = faults;
      this.oldReports = oldReports;
      this.configuration = Configuration.ofVoters(Set.copyOf(ids));
      ids.stream().filter(id -> !is(id, Kind.DOWN)).forEach(id -> decisions.put(id, Decision.NONE));
    }

    private boolean is(long id, Kind kind) {
      return faults.contains(new Fault(kind, id));
    }

    private boolean linked(long one, long two) {
      return !is(one, Kind.DOWN)
          && !is(two, Kind.DOWN)
          && (one == two || !(lost(one, two) || lost(two, one)));
    }

    private boolean lost(long victim, long peer) {
      return (is(victim, Kind.LOST_LINK) && peer == ids.size())
          || (is(victim, Kind.LOST_TWO_LINKS) && peer >= ids.size() - 1);
    }

    private boolean isMajority(Predicate<Long> counts) {
      return ids.stream().filter(counts).count() > ids.size() / 2;
    }

    private boolean acknowledges(long id) {
      return linked(LEADER, id) && !is(id, Kind.HUNG_WAL) && !is(id, Kind.LOG_BEHIND);
    }

    private boolean commits() {
      return isMajority(this::acknowledges);
    }

    private boolean canBeElected(long id) {
      return !is(id, Kind.HUNG_WAL) && isMajority(by -> linked(id, by) && !is(by, Kind.HUNG_WAL));
    }

    private Decision decisionOf(long id) {
      return decisions.getOrDefault(id, Decision.NONE);
    }

    private boolean hasLeft(long id) {
      return decisionOf(id).space().isSuspended();
    }

    void run() {
      for (int tick = 0; tick < TICKS; tick++) {
        var pongs = new HashMap<Long, Ping>();
        decisions.keySet().stream()
            .filter(id -> !hasLeft(id))
            .forEach(id -> pongs.put(id, pong(id)));
        for (long id : List.copyOf(decisions.keySet())) {
          var reports = new HashMap<Long, Report>();
          pongs.forEach((peer, pong) -> reports.put(peer, new Report(pong, 0)));
          reports.keySet().removeIf(peer -> !linked(id, peer));
          var peers = new Peers(id, configuration, reports, POLICY.timeoutMillis());
          var role = id == LEADER ? Role.LEADER : Role.FOLLOWER;
          long leader = linked(id, LEADER) ? LEADER : 0;
          var status = new RaftStatus(id, role, 1, leader, 9, 8, 9, 9, configuration, false);
          decisions.put(id, POLICY.decide(decisionOf(id), facts(id), peers, status));
        }
        Optional.of(decisionOf(LEADER).leadership())
            .filter(leadership -> leadership.handover().isPresent())
            .ifPresent(handovers::add);
      }
    }

    private Ping pong(long id) {
      var own = facts(id);
      var pace =
          Ping.Pace.newBuilder()
              .setLagMillis(own.progress().peak())
              .setWalLatencyMicros(own.walLatencyMicros())
              .setLeaderless(own.has(Condition.NO_LEADER))
              .build();
      var supporters =
          ids.stream().filter(by -> linked(id, by) && !is(by, Kind.HUNG_WAL) && !hasLeft(by));
      if (!oldReports) {
        return Report.encode(own.conditions(), pace, supporters.toList());
      }
      var rest = pace.getLeaderless() ? Ping.Condition.LEADERLESS : Ping.Condition.WELL;
      var condition = is(id, Kind.LOW_DISK) ? Ping.Condition.DISK_LOW : rest;
      return Ping.newBuilder().setPace(pace).setCondition(condition).build();
    }

    private Facts facts(long id) {
      long wal = is(id, Kind.HUNG_WAL) ? STALL : 0;
      long apply = is(id, Kind.HUNG_STORE) || is(id, Kind.LOG_BEHIND) ? STALL : 0;
      long leaderless = linked(id, LEADER) ? 0 : STALL;
      long uncommitted = id == LEADER && !commits() ? STALL : 0;
      var conditions = EnumSet.noneOf(Condition.class);
      Map.of(
              Condition.DISK_LOW,
              is(id, Kind.LOW_DISK),
              Condition.CORRUPT,
              is(id, Kind.CORRUPT),
              Condition.JOINING,
              is(id, Kind.JOINING),
              Condition.NO_LEADER,
              leaderless > 0,
              Condition.STORE_BEHIND,
              apply > 0,
              Condition.LOG_BEHIND,
              is(id, Kind.LOG_BEHIND),
              Condition.CANNOT_COMMIT,
              uncommitted > 0,
              Condition.WAL_STALLED,
              wal > 0)
          .forEach((condition, has) -> conditions.addAll(has ? Set.of(condition) : Set.of()));
      var progress =
          new Progress(
              wal,
              apply,
              Math.max(wal, apply),
              apply,
              leaderless,
              uncommitted,
              wal > 0,
              is(id, Kind.HUNG_STORE),
              false,
              true);
      long latency = is(id, Kind.SLOW_DISK) ? 200_000 : 1_000;
      return new Facts(conditions, progress, latency, 0, false, false);
    }

    void checkDepartures() {
      if (ids.stream().anyMatch(this::hasLeft)) {
        assertThat(isMajority(id -> acknowledges(id) && !hasLeft(id)))
            .as("a majority remains after %s", faults)
            .isTrue();
      }
    }

    void checkLeader() {
      for (var handover : handovers) {
        assertThat(handover.successors())
            .as("%s", faults)
            .isNotEmpty()
            .allMatch(this::canBeElected);
      }
      boolean isFaulty =
          faults.stream().anyMatch(one -> one.member == LEADER && one.kind != Kind.NONE);
      if (commits()) {
        assertThat(isFaulty || handovers.isEmpty())
            .as("a healthy leader stays: %s", faults)
            .isTrue();
        return;
      }
      assertThat(decisionOf(LEADER).notReady()).as("%s", faults).isPresent();
      if (!canBeElected(LEADER)
          && ids.stream().anyMatch(id -> linked(LEADER, id) && canBeElected(id))) {
        assertThat(handovers).as("the leader gives way: %s", faults).isNotEmpty();
      }
    }

    /** Each member reacts to its own faults only, and does react if the others are well. */
    void checkReactions() {
      decisions.forEach(
          (id, decision) -> {
            var why = "member %d, %s".formatted(id, faults);
            boolean othersAreWell =
                ids.size() > 2
                    && faults.stream()
                        .allMatch(
                            one ->
                                one.kind == Kind.NONE
                                    || (one.member == id && one.kind.compareTo(Kind.JOINING) < 0));
            boolean isBehind = decision.progress().lag() > 0;
            assertThat(decision.isShedding() && !isBehind).as(why).isFalse();
            assertThat(hasLeft(id) && !is(id, Kind.LOW_DISK)).as(why).isFalse();
            assertThat(decision.space().refusesWrites())
                .as(why)
                .isEqualTo(
                    is(id, Kind.LOW_DISK)
                        && !isMajority(one -> !is(one, Kind.LOW_DISK) || !linked(id, one)));
            if (othersAreWell && id != LEADER) {

              assertThat(decision.notReady().map(NotReadyReason::code))
                  .as(why)
                  .isEqualTo(expectedCode(id));
            } else if (othersAreWell && faults.stream().anyMatch(one -> one.kind != Kind.NONE)) {
              assertThat(handovers).as(why).isNotEmpty();
            }
          });
    }

    private Optional<NotReadyReason.Code> expectedCode(long id) {
      if (is(id, Kind.LOW_DISK)) {
        return Optional.of(NotReadyReason.Code.DISK_FULL);
      }
      return Optional.of(NotReadyReason.Code.SHEDDING).filter(_ -> is(id, Kind.HUNG_STORE));
    }
  }
}
