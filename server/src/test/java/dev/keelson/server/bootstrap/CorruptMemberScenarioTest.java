package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.HashKVRequest;
import dev.keelson.api.etcdserverpb.HashRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Round;
import dev.keelson.server.Machine;
import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.DirectoryExamination;
import dev.keelson.server.health.RepairDecision;
import dev.keelson.storage.snapshot.StateDirectory;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Corruption stays on its member, which leaves only when the others can do without it. */
@Timeout(400)
@Tag("full")
@Tag("safety")
class CorruptMemberScenarioTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int KEYS = 60;

  @TempDir private Path directory;

  /** How often a corrupt member has decided to keep voting. */
  private final AtomicInteger repairChecks = new AtomicInteger();

  @Test
  void corruptLeaderHelpsToReplaceBothFollowersAndIsRepairedAfterwards() throws Exception {
    try (var cluster = newCluster().startAll()) {
      int leader = cluster.awaitLeader();
      int wiped = replaceFollowerOfCorruptLeader(cluster, leader, machine -> machine);
      int next = 3 - leader - wiped;
      // The operator continues once the corrupt member has seen a healthy majority.
      await()
          .atMost(PATIENCE)
          .during(Duration.ofSeconds(3))
          .until(cluster.server(leader)::isRunning);
      cluster.stop(next);
      cluster.wipe(next);
      cluster.start(next);

      await().atMost(PATIENCE).until(() -> !cluster.server(leader).isRunning());
      assertThat(cluster.server(leader).awaitTermination().exitCode()).isEqualTo(72);
      assertThat(cluster.client(wiped).put("quorum", "of the other two")).isPositive();
      assertThat(
              DirectoryExamination.of(cluster.dataDir(leader).toString(), Optional.empty())
                  .findings())
          .anyMatch(finding -> finding.problem().contains(".sst"));
      await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> cluster.start(leader));

      awaitRejoin(cluster, leader);
      long revision = cluster.client(leader).put("k", "repaired");
      for (int member = 0; member < 3; member++) {
        assertThat(cluster.client(member).get("k")).isEqualTo("repaired");
        assertThat(cluster.client(member).hash(revision).getHash())
            .isEqualTo(cluster.client(leader).hash(revision).getHash());
      }
      assertThat(cluster.dataDir(wiped).resolve("member.lost")).doesNotExist();
      String kept =
          "keelson_disk_corrupt_copies{directory=\"%s\",state=\"kept\"}"
              .formatted(cluster.dataDir(leader));
      assertThat(Scrape.of(cluster.clientPort(leader)).value(kept)).isOne();
    }
  }

  @Test
  void memberKeepsVotingWhenACompactionReadsACorruptBlock() throws Exception {
    try (var cluster = newCluster("--quota-backend-bytes=2000000")) {
      startWithFastRepairChecks(cluster, 0, 1, 2);
      int leader = cluster.awaitLeader();
      int corrupt = corruptLastFollower(cluster, leader);

      assertVotesAfter(() -> assertCompactionFails(cluster, corrupt), cluster, corrupt, leader);

      // Only the corrupt member exceeds the quota, which must not raise the cluster's alarm.
      for (int i = 0; i < 25; i++) {
        cluster.client(leader).compact(cluster.client(corrupt).put("k", "v".repeat(100_000)));
      }

      cluster.stop(corrupt);
      startWithFastRepairChecks(cluster, corrupt); // resumes the compaction
      assertVotesAfter(() -> assertCompactionFails(cluster, corrupt), cluster, corrupt, leader);
    }
  }

  @Test
  void corruptMemberRefusesMaintenanceAndKeepsVoting() throws Exception {
    try (var cluster = newCluster()) {
      startWithFastRepairChecks(cluster, 0, 1, 2);
      int leader = cluster.awaitLeader();
      int corrupt = corruptLastFollower(cluster, leader);

      assertVotesAfter(() -> assertMaintenanceFails(cluster, corrupt), cluster, corrupt, leader);
    }
  }

  @Test
  @Tag("DK-policy")
  void memberKeepsVotingWhenAWatchReadsACorruptBlock() throws Exception {
    try (var cluster = newCluster()) {
      startWithFastRepairChecks(cluster, 0, 1, 2);
      int leader = cluster.awaitLeader();
      int corrupt = corruptLastFollower(cluster, leader);

      assertVotesAfter(() -> assertWatchFails(cluster, corrupt), cluster, corrupt, leader);
    }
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
    fill(cluster, leader);
    cluster.stop(3 - leader - corrupt);
    await().atMost(PATIENCE).ignoreExceptions().until(() -> corruptValues(cluster.home(corrupt)));
    return corrupt;
  }

  private static void assertCompactionFails(TestCluster cluster, int member) {
    var client = cluster.client(member);
    assertThatThrownBy(() -> client.compact(client.put("k", "v")))
        .hasMessageContaining("physical compaction failed");
  }

  private void assertVotesAfter(Runnable failure, TestCluster cluster, int corrupt, int leader) {
    for (int i = 0; i < 3; i++) {
      failure.run();
    }
    // Long enough for a member that wrongly sees a healthy majority to stop.
    int enough = repairChecks.get() + 2 * RepairDecision.STABLE_SURVEYS;
    await()
        .atMost(PATIENCE)
        .failFast("the corrupt member has stopped", () -> !cluster.server(corrupt).isRunning())
        .until(() -> repairChecks.get() >= enough);

    assertThat(cluster.home(corrupt).resolve("CORRUPT")).exists();
    assertThat(cluster.client(leader).put("quorum", "with the corrupt member")).isPositive();
  }

  private void startWithFastRepairChecks(TestCluster cluster, int... members)
      throws StartException {
    for (int member : members) {
      var own = Machine.own(cluster.config(member));
      var workers =
          own.workers()
              .wrapping(
                  (name, round) -> name.equals(CorruptionWatch.WORKER) ? countFast(round) : round);
      cluster.start(
          member,
          new Machine(own.tuning(), workers, own.disk(), own.engines(), own.space(), own.peers()));
    }
  }

  private Round countFast(Round check) {
    return new ReportingRound(check::failed) {
      @Override
      public long run() {
        if (check.run() == WHEN_WOKEN) {
          return WHEN_WOKEN;
        }
        repairChecks.incrementAndGet();
        return Duration.ofMillis(5).toNanos();
      }
    };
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
    var flags =
        Stream.of("--snapshot-count=50", "--snapshot-catchup-entries=1", "--election-timeout=6000");
    return new TestCluster(
        directory, 3, Stream.concat(flags, Stream.of(moreFlags)).toArray(String[]::new));
  }

  /** Returns the follower, after checking its blocks. */
  private static int replaceFollowerOfCorruptLeader(
      TestCluster cluster, int leader, UnaryOperator<Machine> bug)
      throws IOException, StartException {
    int wiped = (leader + 1) % 3;
    fill(cluster, leader);
    cluster.stop(wiped);
    cluster.wipe(wiped);
    await().atMost(PATIENCE).ignoreExceptions().until(() -> corruptValues(cluster.home(leader)));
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

  private static void fill(TestCluster cluster, int member) {
    var random = new Random(1);
    for (int i = 0; i < KEYS; i++) {
      var value = new byte[4_000];
      random.nextBytes(value);
      cluster.client(member).put("key-" + i, Base64.getEncoder().encodeToString(value));
    }
  }

  /** Returns false until the store has flushed the values. */
  private static boolean corruptValues(Path home) throws IOException {
    try (var files = Files.walk(home.resolve("state"))) {
      var table =
          files
              .filter(file -> file.toString().endsWith(".sst") && file.toFile().length() > 100_000)
              .findFirst();
      if (table.isPresent()) {
        try (var file = new RandomAccessFile(table.get().toFile(), "rw")) {
          file.seek(50_000);
          file.writeLong(0);
        }
      }
      return table.isPresent();
    }
  }
}
