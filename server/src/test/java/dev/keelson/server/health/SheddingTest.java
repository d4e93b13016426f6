package dev.keelson.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.peer.Ping;
import dev.keelson.api.peer.Ping.Pace;
import dev.keelson.raft.Input;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.replication.transport.RecordingTransport;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Member 1 of three, with ticks of 100 ms and an election timeout of 1 s. */
@Tag("DK-shed")
class SheddingTest {
  private static final Pace WELL = Pace.newBuilder().setWalLatencyMicros(2_000).build();
  private static final Pace LAGGING = WELL.toBuilder().setLagMillis(600).build();

  private final RecordingTransport transport = new RecordingTransport();
  private final List<Input> orders = new ArrayList<>();
  private MemberHealth health;
  private HealthMonitor monitor;
  private List<Long> successors = List.of();
  private final List<Long> chosen = new ArrayList<>();
  private Role role = Role.FOLLOWER;
  private Configuration voters = ScriptedMember.votersTo(3);
  private long term = 1;
  private long leader = 2;
  private long entryBytes = 100;
  private long commit;
  private long uncommitted;
  private long applied;
  private long durable;
  private long steps;
  private long running;
  private long walLatencyNanos;

  @BeforeEach
  void catchUp() {
    start(true);
    peersAre(WELL, WELL);
    keepUp(2);
  }

  @Test
  void staysWithAHungWalUntilHalfOfTheLeadIsUsed() {
    hangWal(4_096);
    assertThat(shedding().reason()).isEmpty();

    hangWal(1);
    assertThat(shedding().reason()).contains("its WAL has not been synced for 409700 ms");
  }

  @Test
  void largeEntriesUseTheLeadUpSooner() {
    entryBytes = 1 << 20;
    hangWal(11);

    assertThat(shedding().reason()).isPresent();
  }

  @Test
  void shedsAtOnceIfItsHungWalCannotStoreANewTerm() {
    hangWal(20);
    term++;
    ticks(1, () -> {});

    assertThat(shedding().reason()).isPresent();
  }

  @Test
  void isCutOffWithoutALeaderUnlessTheOthersCannotHaveOne() {
    leader = 0;
    transport.reports.remove(2L);
    ticks(20, () -> {});
    assertThat(shedding().isCutOff()).isFalse();
    ticks(1, () -> {});
    assertThat(shedding().isCutOff()).isTrue();
    assertThat(shedding().reason()).as("probes still report the missing leader").isEmpty();

    peerIs(3L, WELL.toBuilder().setLeaderless(true).build());
    ticks(1, () -> {});
    assertThat(shedding().isCutOff()).isFalse();

    transport.reports.clear();
    ticks(1, () -> {});
    assertThat(shedding().isCutOff()).isTrue();
    leader = 2;
    ticks(1, () -> {});
    assertThat(shedding().isCutOff()).isFalse();
  }

  @Test
  void clientsMoveBeforeReplicationIsSuspendedAlsoFromAFormerLeader() {
    role = Role.LEADER;
    health.diskIs(MemberHealth.DiskLevel.LOW, false);
    keepUp(40);
    assertThat(shedding().isCutOff()).isFalse();

    role = Role.FOLLOWER;
    keepUp(4);
    assertThat(shedding().isCutOff()).isTrue();
    assertThat(transport.suspended).isFalse();

    keepUp(1);
    assertThat(transport.suspended).isTrue();
  }

  @Test
  void isCutOffFromItsStartWhileItWaitsToJoin() {
    leader = 0;
    voters = new Configuration(0, List.of(2L, 3L, 4L), List.of(), List.of(), List.of());
    ticks(1, () -> {});
    assertThat(shedding().isCutOff()).isTrue();
  }

  /** As with a wrong MTU: each new connection works until its first large packet. */
  @Test
  void staysCutOffWhileItHasALeaderButReceivesNoEntries() {
    transport.reports.remove(2L);
    peerIs(3L, WELL.toBuilder().setCommitIndex(commit + 1).build());
    ticks(22, () -> {});
    assertThat(shedding().isCutOff()).isTrue();

    keepUp(1);
    assertThat(shedding().isCutOff()).isFalse();
  }

  @Test
  void isNotCutOffWhileALargeEntryArrivesOverANarrowLink() {
    var ahead = LAGGING.toBuilder().setCommitIndex(commit + 1).build();
    peersAre(ahead, ahead);
    transport.peersAreSending = true;
    ticks(40, () -> {});
    assertThat(shedding().isCutOff()).isFalse();

    transport.peersAreSending = false;
    ticks(1, () -> {});
    assertThat(shedding().isCutOff()).isTrue();
  }

  @Test
  void shedsIfOnlyItsPeersKnowOfNewCommits() {
    peersAre(WELL.toBuilder().setCommitIndex(commit + 1).build(), WELL);

    ticks(12, () -> {});

    assertThat(shedding().reason()).contains("its store is 1100 ms behind the cluster");
  }

  @Test
  void staysUnlessAQuorumHasJustReportedThatItKeepsUp() {
    peersAre(WELL, LAGGING);
    hangStore(30);
    peersAre(WELL, WELL.toBuilder().setLeaderless(true).build());
    hangStore(30);
    transport.reports.remove(3L); // down, or an earlier release
    hangStore(30);
    peersAre(WELL, WELL);
    transport.reportAgeMillis = 900;
    hangStore(30);

    assertThat(shedding().reason()).isEmpty();
  }

  @Test
  void staysDuringALongCommand() {
    durable = ++commit;

    ticks(100, () -> steps++);

    assertThat(shedding().reason()).isEmpty();
  }

  @Test
  void shedsIfOneBatchOfOrdinaryCommandsTakesLong() {
    running = applied;
    commit += 100;
    durable = commit;

    ticks(12, () -> steps = ++running);

    assertThat(shedding().reason()).isPresent();
  }

  @Test
  void storeThatCompletesBatchesHasTwoElectionTimeoutsToCatchUp() {
    commit += 100;
    durable = commit;
    ticks(21, () -> applied++);
    assertThat(shedding().reason()).isEmpty();
    ticks(1, () -> applied++);
    assertThat(shedding().reason()).contains("its store is 2100 ms behind the cluster");
  }

  @Test
  void staysWhileItCatchesUpAfterAStart() {
    start(true);
    transport.reports.clear();
    ticks(5, () -> {}); // it has a leader, but does not know yet how far the cluster is
    peersAre(WELL, WELL);
    commit += 1_000;
    durable = commit;

    ticks(100, () -> applied++);

    assertThat(shedding().reason()).isEmpty();
  }

  @Test
  void shedsIfItsStoreHangsBeforeAPeerHasReported() {
    start(true);
    transport.reports.clear();
    keepUp(1);
    hangStore(5);
    peersAre(WELL, WELL);

    hangStore(20);

    assertThat(shedding().reason()).contains("its store is 2400 ms behind the cluster");
  }

  @Test
  void shedsIfItsWalOrItsStoreHangsWhileItCatchesUpAfterAStart() {
    for (Runnable progress : List.<Runnable>of(() -> applied++, () -> durable++)) {
      start(true);
      commit += 1_000;

      ticks(22, progress);

      assertThat(shedding().reason()).isPresent();
    }
  }

  @Test
  void staysIfTheFlagIsOff() {
    start(false);
    keepUp(2);

    hangStore(101);

    assertThat(shedding().reason()).isEmpty();
    assertThat(health.decision().progress().lag()).isEqualTo(10_000);
  }

  @Test
  void returnsAtOnceAfterEveryStall() {
    assertThat(List.of(ticksUntilReturn(), ticksUntilReturn(), ticksUntilReturn())).containsOnly(1);
  }

  @Test
  void recoveredMemberReturnsAtOnceIfAnotherFallsBehind() {
    hangStore(12);
    peersAre(WELL, LAGGING);
    hangStore(20);
    assertThat(shedding().reason()).as("while it is stalled itself").isPresent();

    keepUp(1);

    assertThat(shedding().reason()).isEmpty();
  }

  @Test
  void stalledLeaderStepsDown() {
    role = Role.LEADER;

    hangStore(12);

    assertThat(orders).containsExactly(new Input.StepDown());
  }

  @Test
  void leaderWithAHungWalMovesItsClientsBeforeItStepsDown() {
    role = Role.LEADER;
    hangWal(50);
    assertThat(shedding().reason()).isEmpty();
    hangWal(10);
    assertThat(shedding().reason()).isPresent();
    assertThat(orders).isEmpty();
    hangWal(1);
    assertThat(orders).containsExactly(new Input.StepDown());
  }

  @Test
  void leaderWithAHungWalStaysUntilASuccessorCanBeElected() {
    role = Role.LEADER;
    peersAre(WELL, WELL.toBuilder().setLagMillis(1_100).build());
    hangWal(200);
    assertThat(orders).isEmpty();

    peersAre(WELL, LAGGING);
    hangWal(1);

    assertThat(orders).containsExactly(new Input.StepDown());
    assertThat(chosen).containsExactly(2L, 3L);
  }

  @Test
  void leaderWithoutASuccessorStepsDownBeforeUnsyncedEntriesFillItsHeap() {
    role = Role.LEADER;
    transport.reports.clear();
    entryBytes = Shedding.LEAD_BYTES / 10;
    hangWal(20);
    assertThat(orders).isEmpty();

    hangWal(1);

    assertThat(orders).containsExactly(new Input.StepDown());
  }

  @Test
  void leaderWithAHungWalStepsDownEarlyUnderHeavyLoad() {
    role = Role.LEADER;
    entryBytes = 1 << 20;
    hangWal(11);
    assertThat(orders).containsExactly(new Input.StepDown());
  }

  @Test
  void leaderWithASlowDiskTransfersToTheFastestPeerAtMostOnceAMinute() {
    role = Role.LEADER;
    peersAre(WELL, WELL.toBuilder().setWalLatencyMicros(1_000).build());
    walLatencyNanos = 200_000_000;

    keepUp(49);
    assertThat(orders).isEmpty();
    keepUp(600);
    assertThat(orders).containsExactly(new Input.TransferLeadership(3));
  }

  @Test
  void failedTransferToAFasterDiskDoesNotDelayOneForAnotherReason() {
    role = Role.LEADER;
    walLatencyNanos = 200_000_000;
    keepUp(50);
    assertThat(orders).hasSize(1);

    health.setCorrupt(true);
    keepUp(1);

    assertThat(orders).hasSize(2);
  }

  @Test
  void leaderThatDoesNotCommitBesideHealthyPeersStepsDownAtMostOnceAMinute() {
    role = Role.LEADER;
    uncommitted = 1;
    ticks(50, () -> {});
    assertThat(orders).isEmpty();
    assertThat(health.notReady().map(NotReadyReason::code))
        .contains(NotReadyReason.Code.CANNOT_COMMIT);

    ticks(600, () -> {});

    assertThat(orders).containsExactly(new Input.StepDown());
  }

  @Test
  void shortElectionTimeoutMakesNoStallOfAnOrdinaryDelay() {
    monitor =
        new HealthMonitor(
            new HealthPolicy(50, 250, false), health, transport, () -> 0, orders::add);
    role = Role.LEADER;

    monitor.tick(status(), new Stages(900, 0, commit, 0, 0));

    assertThat(orders).doesNotContain(new Input.StepDown());
  }

  @Test
  void leaderStaysIfAQuorumIsAboutAsSlow() {
    role = Role.LEADER;
    peersAre(WELL, WELL.toBuilder().setWalLatencyMicros(100_000).build());
    walLatencyNanos = 200_000_000;

    keepUp(600);
    peersAre(WELL, WELL.toBuilder().clearWalLatencyMicros().build()); // not measured yet
    keepUp(600);

    assertThat(orders).isEmpty();
  }

  private int ticksUntilReturn() {
    hangStore(12);
    int ticks = 0;
    for (; shedding().reason().isPresent() && ticks < 1_000; ticks++) {
      keepUp(1);
    }
    return ticks;
  }

  private void peersAre(Pace second, Pace third) {
    peerIs(2, second);
    peerIs(3, third);
  }

  /** In the format of 0.3.0. */
  private void peerIs(long id, Pace pace) {
    transport.reports.put(
        id, Ping.newBuilder().setCondition(Ping.Condition.WELL).setPace(pace).build());
  }

  private void start(boolean sheds) {
    health = new MemberHealth();
    monitor =
        new HealthMonitor(
            new HealthPolicy(100, 1_000, sheds),
            health,
            transport,
            () -> walLatencyNanos,
            input -> {
              if (input instanceof Input.PreferSuccessors(var voters)) {
                successors = voters;
              } else {
                orders.add(input);
                chosen.addAll(successors);
              }
            });
  }

  private Shedding shedding() {
    return health.decision().shedding();
  }

  private void keepUp(int count) {
    ticks(count, () -> durable = applied = ++commit);
  }

  private void hangWal(int count) {
    ticks(count, () -> applied = ++commit);
  }

  private void hangStore(int count) {
    ticks(count, () -> durable = ++commit);
  }

  private RaftStatus status() {
    return new RaftStatus(
        1,
        role,
        term,
        leader,
        commit,
        applied,
        commit + uncommitted,
        durable + uncommitted,
        voters,
        false);
  }

  private void ticks(int count, Runnable before) {
    for (int i = 0; i < count; i++) {
      before.run();
      monitor.tick(
          status(),
          new Stages(
              0, (commit - durable) * entryBytes, commit, steps, Math.max(running, applied)));
    }
  }
}
