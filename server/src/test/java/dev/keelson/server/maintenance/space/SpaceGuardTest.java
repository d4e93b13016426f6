package dev.keelson.server.maintenance.space;

import static dev.keelson.api.peer.Ping.Condition.DISK_LOW;
import static dev.keelson.api.peer.Ping.Condition.WELL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.peer.Ping;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.health.HealthMonitor;
import dev.keelson.server.health.HealthPolicy;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.health.Stages;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.RecordingReplica;
import dev.keelson.server.replication.transport.RecordingTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceGuardTest {
  private static final long MEMBER = 7;
  private static final long GIBIBYTE = 1L << 30;

  private final RecordingReplica replica = new RecordingReplica();
  private final FakeDisk disk = new FakeDisk();
  private final RecordingTransport transport = new RecordingTransport();
  private final MemberHealth health = new MemberHealth();
  private final HealthMonitor monitor =
      new HealthMonitor(new HealthPolicy(100, 1_000, true), health, transport, () -> 0, _ -> {});
  private List<Long> voters = List.of(MEMBER);
  private Role role = Role.FOLLOWER;
  private long stored;
  private List<AlarmMember> alarms = List.of();
  private final SpaceGuard guard =
      new SpaceGuard(
          MEMBER,
          new QuotaRule(1_000, 1_000),
          () -> stored,
          () -> alarms,
          replica,
          health,
          id -> id == 8);
  private final DiskWatch watch =
      new DiskWatch(
          disk,
          new PosixDisk(),
          guard,
          cause -> {
            throw new AssertionError(cause);
          },
          new ManualWorker());

  private static final class FakeDisk implements DiskSpace {
    long total = 100 * GIBIBYTE;
    long usable = 50 * GIBIBYTE;
    boolean broken;

    /** That of the log. */
    Volume small = new Volume(GIBIBYTE, GIBIBYTE * 7 / 8);

    @Override
    public List<Volume> volumes() throws IOException {
      if (broken) {
        throw new IOException("no answer");
      }
      return List.of(new Volume(total, usable), small);
    }
  }

  @Test
  @Tag("Q1")
  void whatReachesTheQuotaIsRefusedAndWhatIsNotChargedNever() {
    stored = 700;
    assertThat(guard.admits(299)).isTrue();
    assertThat(guard.admits(300)).isFalse();
    assertThat(guard.admits(0)).isTrue();
    stored = 5_000;
    assertThat(guard.admits(0)).isTrue();
  }

  @Test
  @Tag("Q2")
  @Tag("MT5")
  void theAlarmIsRaisedOnceAtATimeAndAgainIfThatFailed() {
    stored = 1_000;
    guard.admits(1);
    guard.admits(1);

    assertThat(replica.commands).hasSize(1);
    var alarm = replica.commands.getFirst().getAlarm();
    assertThat(alarm.getAction()).isEqualTo(AlarmAction.ACTIVATE);
    assertThat(alarm.getMemberID()).isEqualTo(MEMBER);
    assertThat(alarm.getAlarm()).isEqualTo(AlarmType.NOSPACE);

    replica.waiting.getFirst().complete(new Outcome.Failure<>(EtcdError.TIMEOUT));
    guard.admits(1);
    assertThat(replica.commands).hasSize(2);

    alarms =
        List.of(AlarmMember.newBuilder().setMemberID(MEMBER).setAlarm(AlarmType.NOSPACE).build());
    replica.waiting.getLast().complete(new Outcome.Failure<>(EtcdError.TIMEOUT));
    guard.admits(1);
    assertThat(replica.commands).as("it stands already").hasSize(2);
  }

  @Test
  @Tag("Q2")
  void whoIsRefusedWaitsUntilTheAlarmStandsOrCannotBeRaised() {
    var told = new ArrayList<String>();
    guard.whenAlarmStands(() -> told.add("nothing is on its way"));
    stored = 1_000;
    guard.admits(1);
    guard.whenAlarmStands(() -> told.add("first"));
    guard.admits(1);
    guard.whenAlarmStands(() -> told.add("second"));
    assertThat(told).containsExactly("nothing is on its way");

    replica.waiting.getFirst().complete(new Outcome.Failure<>(EtcdError.TIMEOUT));

    assertThat(told).containsExactlyInAnyOrder("nothing is on its way", "first", "second");
  }

  @Test
  void aDiskThatRunsLowRaisesTheAlarmWhileThereIsRoomLeft() {
    look(1);
    assertThat(guard.admits(1)).isTrue();
    assertThat(replica.commands).isEmpty();

    disk.usable = GIBIBYTE - 1;
    look(2);
    assertThat(replica.commands).as("without any client").hasSize(1);
    assertThat(guard.admits(1)).isFalse();
    assertThat(guard.admits(0)).isTrue();
  }

  @Test
  @Tag("Q2")
  void memberSuspendsReplicationWhileTheOthersHaveDiskSpace() {
    peersAre(WELL, WELL);
    disk.usable = GIBIBYTE - 1;
    role = Role.LEADER;
    look(10);
    assertThat(guard.isSuspended()).as("while it leads").isFalse();

    role = Role.FOLLOWER;
    look(1);
    assertThat(transport.reported.getCondition()).isEqualTo(DISK_LOW);
    assertThat(guard.isSuspended()).isTrue();
    assertThat(transport.suspended).isTrue();
    assertThat(guard.admits(1)).isTrue();
    assertThat(replica.commands).as("no alarm").isEmpty();

    peersAre(WELL, DISK_LOW);
    look(1);
    assertThat(transport.suspended).isFalse();
    assertThat(guard.admits(1)).isFalse();
    assertThat(replica.commands).hasSize(1);
  }

  /** No peer responds while all of them start. */
  @Test
  void alarmWaitsForPeersThatDoNotRespond() {
    voters = List.of(MEMBER, 8L, 9L);
    disk.usable = GIBIBYTE / 2 - 1;

    look(10);
    assertThat(guard.admits(1)).isTrue();
    assertThat(guard.isSuspended()).isFalse();

    look(2);
    assertThat(replica.commands).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"102400, 512", "10240, 256"})
  @Tag("Q2")
  void memberThatIsNeededUsesHalfOfALargeReserve(long totalMebibytes, long leftMebibytes) {
    peersAre(WELL, Ping.Condition.LEADERLESS);
    disk.total = totalMebibytes << 20;
    disk.usable = leftMebibytes << 20;
    look(60);
    assertThat(guard.admits(1)).isTrue();

    disk.usable--;
    look(1);

    assertThat(guard.admits(1)).isFalse();
  }

  @Test
  void memberKeepsReplicatingIfNoOtherStoreIsCurrent() {
    voters = List.of(8L);
    var behind = Ping.Health.newBuilder().addConditions("store_behind");
    transport.reports.put(8L, Ping.newBuilder().setHealth(behind).build());
    disk.usable = GIBIBYTE - 1;

    look(10);

    assertThat(guard.isSuspended()).isFalse();
  }

  @Test
  void noAlarmIsRaisedOnceThereIsDiskSpaceAgain() {
    disk.usable = GIBIBYTE - 1;
    look(1);

    disk.usable = 50 * GIBIBYTE;
    look(1);

    assertThat(replica.commands).isEmpty();
  }

  @Test
  void peerThatKeepsStallingDoesNotLetTheDiskFillUp() {
    disk.usable = 1 << 20;

    for (int i = 0; i < 4; i++) {
      peersAre(WELL, Ping.Condition.LEADERLESS);
      look(1);
      peersAre(WELL, WELL);
      look(2);
    }

    assertThat(guard.admits(1)).isFalse();
  }

  @Test
  void leaderThatFailsToTransferDoesNotFillItsDisk() {
    peersAre(WELL, WELL);
    role = Role.LEADER;
    disk.usable = 1 << 20;

    look(11);

    assertThat(guard.admits(1)).isFalse();
  }

  @Test
  void memberWithAnAlarmReplicatesUntilItHasDisarmedIt() {
    peersAre(WELL, WELL);
    alarms = List.of(noSpace(MEMBER));
    disk.usable = GIBIBYTE - 1;
    look(30);
    assertThat(guard.isSuspended()).isFalse();
    assertThat(replica.commands.getFirst().getAlarm().getAction())
        .isEqualTo(AlarmAction.DEACTIVATE);

    alarms = List.of();
    look(1);

    assertThat(guard.isSuspended()).isTrue();
  }

  @Test
  @Tag("Q4")
  void anAlarmEndsByItselfOnceThereHasBeenRoomForAWhile() {

    alarms = List.of(noSpace(MEMBER), noSpace(8), noSpace(9));
    stored = 950;
    look(40);
    assertThat(replica.commands).as("too little room").isEmpty();

    stored = 100;
    look(29);
    assertThat(replica.commands).isEmpty();
    look(1);

    assertThat(replica.commands)
        .allMatch(command -> command.getAlarm().getAction() == AlarmAction.DEACTIVATE)
        .extracting(command -> command.getAlarm().getMemberID())
        .containsExactly(MEMBER, 8L);
  }

  private static AlarmMember noSpace(long member) {
    return AlarmMember.newBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE).build();
  }

  private void look(int times) {
    for (int time = 0; time < times; time++) {
      watch.look();
      var configuration = new Configuration(0, voters, List.of(), List.of(), List.of());
      var status = new RaftStatus(MEMBER, role, 1, 8, 0, 0, 0, 0, configuration, false);
      for (int tick = 0; tick < 10; tick++) {
        monitor.tick(status, new Stages(0, 0, 0, 0, 0));
      }
    }
  }

  private void peersAre(Ping.Condition first, Ping.Condition second) {
    voters = List.of(MEMBER, 8L, 9L);
    transport.reports.put(8L, Ping.newBuilder().setCondition(first).build());
    transport.reports.put(9L, Ping.newBuilder().setCondition(second).build());
  }

  @Test
  void aSmallDiskForTheLogIsLowByItsOwnSize() {
    disk.small = new DiskSpace.Volume(GIBIBYTE, GIBIBYTE / 4 - 1);
    look(1);

    assertThat(guard.admits(1)).isFalse();
  }

  @Test
  void aDiskIsWideAgainOnlyWithSomeRoomMore() {
    disk.usable = GIBIBYTE - 1;
    look(1);

    disk.usable = GIBIBYTE + 1;
    look(1);
    assertThat(guard.admits(1)).isFalse();
    disk.broken = true;
    disk.usable = 50 * GIBIBYTE;
    look(1);
    assertThat(guard.admits(1)).as("no answer changes nothing").isFalse();
    disk.broken = false;
    look(1);

    assertThat(guard.admits(1)).isTrue();
  }

  @Test
  void aFullQuotaIsNoticedWithoutClientsToo() {
    stored = 1_000;

    look(1);

    assertThat(replica.commands).hasSize(1);
  }

  @Test
  void theReserveFitsTheDisk() {
    assertThat(DiskWatch.reserveBytes(100 * GIBIBYTE)).isEqualTo(GIBIBYTE);
    assertThat(DiskWatch.reserveBytes(10 * GIBIBYTE)).isEqualTo(GIBIBYTE / 2);
    assertThat(DiskWatch.reserveBytes(GIBIBYTE)).isEqualTo(GIBIBYTE / 4);
    assertThat(DiskWatch.reserveBytes(64 << 20)).isEqualTo(16 << 20);
    assertThat(DiskWatch.reserveBytes(16 << 20)).as("holds no store anyway").isZero();
  }

  @Test
  void theQuotaFollowsTheDiskUnlessItIsGiven() {
    assertThat(QuotaRule.of(0, 100 * GIBIBYTE))
        .isEqualTo(new QuotaRule(40 * GIBIBYTE, 40 * GIBIBYTE));
    assertThat(QuotaRule.of(4_096, GIBIBYTE)).isEqualTo(new QuotaRule(4_096, 4_096));
    assertThat(QuotaRule.of(-1, GIBIBYTE)).isEqualTo(new QuotaRule(Long.MAX_VALUE, -1));
  }

  /** As some file systems on a network or in memory: nobody may take that for a full one. */
  @Test
  void aDiskThatDoesNotTellItsSizeMakesNoQuotaAndIsNotLow() {
    assertThat(QuotaRule.of(0, 0)).isEqualTo(new QuotaRule(Long.MAX_VALUE, -1));
    assertThat(QuotaRule.of(4_096, 0)).isEqualTo(new QuotaRule(4_096, 4_096));

    disk.total = 0;
    disk.usable = 0;
    look(1);

    assertThat(guard.admits(999)).isTrue();
    assertThat(replica.commands).isEmpty();
  }
}
