package dev.keelson.server.bootstrap;

import static dev.keelson.server.bootstrap.StoreDamage.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.HashKVRequest;
import dev.keelson.api.etcdserverpb.HashRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.work.ForwardingRound;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.storage.snapshot.StateDirectory;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Corruption stays on its member, which keeps voting until a peer can send it a store. */
@Timeout(400)
@Tag("DK-repair")
@Tag("full")
@Tag("safety")
class CorruptMemberScenarioTest {
  @TempDir private Path directory;
  private final AtomicBoolean withheld = new AtomicBoolean(true);

  @Test
  void corruptLeaderHelpsToReplaceAFollowerAndIsRepaired() throws Exception {
    try (var cluster = newCluster().startAll()) {
      int leader = cluster.awaitLeader();
      int wiped = replaceFollowerOfCorruptLeader(cluster, leader, machine -> machine);
      StoreDamage.awaitRepair(cluster, leader, wiped);
    }
  }

  @Test
  void memberKeepsVotingWhenACompactionReadsACorruptBlock() throws Exception {
    try (var cluster = newCluster("--quota-backend-bytes=2000000")) {
      int leader = startWithoutOffers(cluster);
      int corrupt = corruptLastFollower(cluster, leader);
      assertVotesAfter(() -> assertCompactionFails(cluster, corrupt), cluster, corrupt, leader);
      // Only the corrupt member exceeds the quota, which must not raise the cluster's alarm.
      for (int i = 0; i < 25; i++) {
        cluster.client(leader).compact(cluster.client(corrupt).put("k", "v".repeat(100_000)));
      }
      cluster.stop(corrupt);
      restartAndPutBeforeVerification(cluster, corrupt); // resumes the compaction
      assertVotesAfter(() -> assertCompactionFails(cluster, corrupt), cluster, corrupt, leader);

      assertRepair(cluster, corrupt, leader);
      cluster.client(corrupt).compact(cluster.client(corrupt).put("k", "v"));
    }
  }

  @Test
  @Tag("DK-policy")
  void memberKeepsVotingWhicheverCallReadsACorruptBlock() throws Exception {
    try (var cluster = newCluster()) {
      int leader = startWithoutOffers(cluster);
      int corrupt = corruptLastFollower(cluster, leader);
      assertVotesAfter(() -> assertWatchFails(cluster, corrupt), cluster, corrupt, leader);
      assertVotesAfter(() -> assertMaintenanceFails(cluster, corrupt), cluster, corrupt, leader);
      assertRepair(cluster, corrupt, leader);
    }
  }

  @Test
  @Tag("Q2")
  void onlyMemberEnforcesTheQuotaUntilACompactionFails() throws Exception {
    try (var cluster =
        StoreDamage.cluster(directory, 1, "--quota-backend-bytes=2000000").startAll()) {
      var client = cluster.client(0);
      StoreDamage.fill(cluster, 0);
      StoreDamage.corruptValues(cluster.home(0), 50_000);
      var calls = MaintenanceGrpc.newBlockingStub(client.connection());
      assertThatThrownBy(() -> calls.hashKV(HashKVRequest.getDefaultInstance()))
          .hasMessageContaining(EtcdError.MEMBER_CORRUPT.message());
      StoreDamage.awaitCorrupt(cluster, 0);

      assertThatThrownBy(
              () -> IntStream.range(0, 25).forEach(_ -> client.put("k", "v".repeat(100_000))))
          .hasMessageContaining("database space exceeded");

      long revision = client.range("k", true).getHeader().getRevision();
      assertThatThrownBy(() -> client.compact(revision))
          .hasMessageContaining("physical compaction failed");
      var _ =
          calls.alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                  .setMemberID(cluster.server(0).status().id())
                  .setAlarm(AlarmType.NOSPACE)
                  .build());
      assertThat(client.put("k", "v".repeat(200_000))).isPositive();
    }
  }

  private static void restartAndPutBeforeVerification(TestCluster cluster, int member)
      throws StartException {
    var verifies = new AtomicBoolean();
    var own = Machine.own(cluster.config(member));
    var workers =
        own.workers()
            .wrapping(
                (name, round) ->
                    new ForwardingRound(round) {
                      @Override
                      public long run() {
                        return verifies.get() || !name.equals(CorruptionWatch.WORKER)
                            ? super.run()
                            : CorruptionWatch.PAUSE_NANOS;
                      }
                    });
    cluster.start(
        member,
        new Machine(own.tuning(), workers, own.disk(), own.engines(), own.space(), own.peers()));
    assertThat(cluster.client(member).put("k", "v")).isPositive();
    verifies.set(true);
  }

  private void assertRepair(TestCluster cluster, int corrupt, int leader) {
    withheld.set(false);
    StoreDamage.awaitRepair(cluster, corrupt, leader);
    await().atMost(PATIENCE).until(() -> Files.notExists(cluster.home(corrupt).resolve("CORRUPT")));
  }

  private static void assertWatchFails(TestCluster cluster, int member) {
    var all = ByteString.copyFrom(new byte[1]);
    var create = WatchCreateRequest.newBuilder().setKey(all).setRangeEnd(all).setStartRevision(1);
    var responses =
        ClientCalls.blockingServerStreamingCall(
            cluster.client(member).connection(),
            WatchGrpc.getWatchMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS),
            WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThatThrownBy(() -> responses.forEachRemaining(_ -> {}))
        .hasMessage("UNAVAILABLE: " + EtcdError.MEMBER_CORRUPT.message());
  }

  private static void assertMaintenanceFails(TestCluster cluster, int member) {
    var calls = MaintenanceGrpc.newBlockingStub(cluster.client(member).connection());
    String error = EtcdError.MEMBER_CORRUPT.message();
    assertThatThrownBy(() -> calls.hashKV(HashKVRequest.getDefaultInstance()))
        .hasMessage("UNAVAILABLE: " + error);
    assertThatThrownBy(() -> calls.hash(HashRequest.getDefaultInstance()))
        .hasMessage("UNAVAILABLE: " + error);
    assertThatThrownBy(
            () -> calls.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(_ -> {}))
        .hasMessage("INTERNAL: " + error);
    assertThatThrownBy(() -> calls.defragment(DefragmentRequest.getDefaultInstance()))
        .hasMessageStartingWith("RESOURCE_EXHAUSTED: cannot defragment");
  }

  /** Stops one follower, and returns the other, whose vote the leader then needs. */
  private static int corruptLastFollower(TestCluster cluster, int leader) {
    int corrupt = (leader + 1) % 3;
    StoreDamage.fill(cluster, leader);
    cluster.stop(3 - leader - corrupt);
    StoreDamage.corruptValues(cluster.home(corrupt), 50_000);
    return corrupt;
  }

  private static void assertCompactionFails(TestCluster cluster, int member) {
    var client = cluster.client(member);
    assertThatThrownBy(() -> client.compact(client.put("k", "v")))
        .hasMessageContaining("physical compaction failed");
  }

  private static void assertVotesAfter(
      Runnable failure, TestCluster cluster, int corrupt, int leader) {
    failure.run();
    StoreDamage.awaitCorrupt(cluster, corrupt);
    failure.run();
    assertThat(cluster.client(leader).put("quorum", "with the corrupt member")).isPositive();
  }

  /** Returns the leader. */
  private int startWithoutOffers(TestCluster cluster) throws StartException {
    for (int member = 0; member < 3; member++) {
      var own = Machine.own(cluster.config(member));
      cluster.start(member, StoreDamage.withholdingItsStore(own, withheld::get));
    }
    return cluster.awaitLeader();
  }

  @Test
  void findsMembersThatCopyCorruptBlocks() throws Exception {
    try (var cluster = newCluster()) {
      for (int member = 0; member < 3; member++) {
        cluster.start(member, PlantedBugs.verifiesNoBlocks(Machine.own(cluster.config(member))));
      }
      int leader = cluster.awaitLeader();

      assertThatThrownBy(
              () -> replaceFollowerOfCorruptLeader(cluster, leader, PlantedBugs::verifiesNoBlocks))
          .hasMessageContaining("the corruption has spread");
    }
  }

  private TestCluster newCluster(String... moreFlags) {
    return StoreDamage.cluster(directory, 3, moreFlags);
  }

  /** Returns the follower, after checking its blocks. */
  private static int replaceFollowerOfCorruptLeader(
      TestCluster cluster, int leader, UnaryOperator<Machine> bug)
      throws IOException, StartException {
    int wiped = (leader + 1) % 3;
    StoreDamage.fill(cluster, leader);
    cluster.stop(wiped);
    cluster.wipe(wiped);
    StoreDamage.corruptValues(cluster.home(leader), 50_000);
    cluster.start(wiped, bug.apply(Machine.own(cluster.config(wiped))));
    awaitRejoin(cluster, wiped);
    var machine = Machine.own(cluster.config(wiped));
    Path store = StateDirectory.find(machine.disk(), cluster.home(wiped).resolve("state"));
    // A running store may replace a file during the check.
    String failure =
        await()
            .atMost(PATIENCE)
            .until(
                () -> Objects.toString(catchThrowable(() -> machine.engines().verify(store)), ""),
                text -> text.isEmpty() || text.contains("block checksum mismatch"));
    assertThat(failure).as("the corruption has spread").isEmpty();
    return wiped;
  }

  private static void awaitRejoin(TestCluster cluster, int member) {
    await()
        .atMost(PATIENCE)
        .until(() -> !Files.exists(cluster.home(member).resolve("MEMBER.returns")));
  }
}
