package dev.keelson.server.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseStatus;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Leases in whole members: through the log, across leaders, restarts and snapshots. All at the same
 * time, as leases take seconds to end.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class LeaseScenarioTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The shortest lease is one and a half election timeouts (L2). */
  private static final String SHORTEST_TWO_SECONDS = "--election-timeout=1000";

  @TempDir Path directory;

  private static LeaseGrantResponse grant(TestClient client, long id, long ttl) {
    return client.leases().leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
  }

  private static long revoke(TestClient client, long id) {
    return client
        .leases()
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build())
        .getHeader()
        .getRevision();
  }

  private static long put(TestClient client, String key, long lease) {
    return client
        .kv()
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("v"))
                .setLease(lease)
                .build())
        .getHeader()
        .getRevision();
  }

  private static LeaseTimeToLiveResponse ttl(TestClient client, long id) {
    return client
        .leases()
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
  }

  private static List<Long> list(TestClient client) {
    return client
        .leases()
        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  private static List<String> keysOf(LeaseTimeToLiveResponse response) {
    return response.getKeysList().stream().map(ByteString::toStringUtf8).toList();
  }

  private static void assertRefused(Status.Code code, String text, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> {
              assertThat(e.getStatus().getCode()).isEqualTo(code);
              assertThat(e.getStatus().getDescription()).isEqualTo(text);
            });
  }

  @Test
  @Tag("L1")
  @Tag("L2")
  @Tag("L3")
  @Tag("L4")
  void leasesAreGrantedAndRevokedInTheWordsOfEtcd() throws Exception {
    try (var cluster = new TestCluster(directory, 1, SHORTEST_TWO_SECONDS).startAll()) {
      var client = cluster.client(0);
      for (long ttl : new long[] {-5, 0, 1, 2}) {
        var granted = grant(client, 0, ttl);
        assertThat(granted.getTTL()).isEqualTo(2);
        assertThat(granted.getID()).isPositive();
      }
      assertThat(grant(client, -7, 9_000_000_000L).getID()).isEqualTo(-7);
      assertThat(grant(client, 99, 60).getHeader().getRevision()).isEqualTo(1);

      assertRefused(
          Status.Code.OUT_OF_RANGE,
          "etcdserver: too large lease TTL",
          () -> grant(client, 99, 9_000_000_001L));
      assertRefused(
          Status.Code.FAILED_PRECONDITION,
          "etcdserver: lease already exists",
          () -> grant(client, 99, 60));
      assertRefused(
          Status.Code.NOT_FOUND,
          "etcdserver: requested lease not found",
          () -> revoke(client, 12345));
      assertRefused(
          Status.Code.NOT_FOUND,
          "etcdserver: requested lease not found",
          () -> put(client, "k", 12345));

      put(client, "z", 99);
      put(client, "a", 99);
      assertThat(keysOf(ttl(client, 99))).containsExactly("a", "z");
      assertThat(revoke(client, 99)).isEqualTo(4);
      assertThat(client.get("a")).isEmpty();
      assertThat(grant(client, 99, 60).getHeader().getRevision()).isEqualTo(4);
      assertThat(keysOf(ttl(client, 99))).isEmpty();
      assertThat(revoke(client, 99)).as("without keys").isEqualTo(4);
    }
  }

  @Test
  @Tag("L10")
  @Tag("L11")
  void timesAreToldAndLeasesListedTheFirstToEndFirst() throws Exception {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var client = cluster.client(0);
      grant(client, 1, 3_000);
      grant(client, 2, 1_000);
      grant(client, 3, 2_000);

      var told = ttl(client, 2);
      var unknown = ttl(client, 9);

      assertThat(told.getTTL()).isBetween(1L, 1_000L);
      assertThat(told.getGrantedTTL()).isEqualTo(1_000);
      assertThat(unknown.getTTL()).isEqualTo(-1);
      assertThat(unknown.getGrantedTTL()).isZero();
      assertThat(unknown.getID()).isEqualTo(9);
      assertThat(unknown.getHeader().getRevision()).isEqualTo(1);
      assertThat(list(client)).containsExactly(2L, 3L, 1L);
      revoke(client, 3);
      assertThat(list(client)).containsExactly(2L, 1L);
    }
  }

  @Test
  @Tag("L5")
  @Tag("LE-min")
  @Tag("M3")
  void leasesThatEndTakeTheirKeysInARevisionEachAndNeverEarly() throws Exception {
    try (var cluster = new TestCluster(directory, 1, SHORTEST_TWO_SECONDS).startAll()) {
      var client = cluster.client(0);
      var began = new AtomicLong();
      var put = new AtomicLong();
      var ids = new AtomicLong();
      // A machine that does not let us run for two seconds ends a lease before it has its keys.
      await()
          .atMost(PATIENCE)
          .ignoreExceptionsMatching(e -> Status.fromThrowable(e).getCode() == Status.Code.NOT_FOUND)
          .until(
              () -> {
                began.set(System.nanoTime());
                long first = grant(client, ids.incrementAndGet(), 2).getID();
                long second = grant(client, ids.incrementAndGet(), 2).getID();
                put.set(putAll(client, Map.of("a", first, "b", second, "c", second)));
                return true;
              });

      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(20))
          .until(() -> client.get("a").isEmpty() && client.get("c").isEmpty());

      assertThat(System.nanoTime() - began.get()).isGreaterThanOrEqualTo(2_000_000_000L);
      assertThat(client.range("x", false).getHeader().getRevision()).isEqualTo(put.get() + 2);
      await().atMost(PATIENCE).until(() -> list(client).isEmpty());
    }
  }

  /** Puts keys with their leases in one revision; nothing if one of the leases is gone. */
  private static long putAll(TestClient client, Map<String, Long> leases) {
    var txn = TxnRequest.newBuilder();
    leases.forEach(
        (key, lease) ->
            txn.addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8("v"))
                            .setLease(lease))));
    return client.kv().txn(txn.build()).getHeader().getRevision();
  }

  @Test
  @Tag("L15")
  @Tag("U6")
  void leasesAndTheirKeysSurviveARestart() throws Exception {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var client = cluster.client(0);
      grant(client, 7, 600);
      put(client, "kept", 7);
      put(client, "detached", 7);
      put(client, "detached", 0);

      cluster.stop(0);
      cluster.start(0);

      await().atMost(PATIENCE).ignoreExceptions().until(() -> ttl(client, 7).getTTL() > 0);
      assertThat(ttl(client, 7).getGrantedTTL()).isEqualTo(600);
      assertThat(keysOf(ttl(client, 7))).containsExactly("kept");
      revoke(client, 7);
      assertThat(client.get("kept")).isEmpty();
      assertThat(client.get("detached")).isEqualTo("v");
    }
  }

  @Test
  @Tag("L9")
  @Tag("L13")
  void everyMemberAnswersForTheLeaderAndAnotherLeaderBeginsAnew() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      int leader = cluster.awaitLeader();
      int follower = (leader + 1) % 3;
      int other = (leader + 2) % 3;
      for (long id = 1; id <= 20; id++) {
        grant(cluster.client(follower), id, 100);
        assertThat(ttl(cluster.client(other), id).getGrantedTTL()).isEqualTo(100);
      }
      put(cluster.client(leader), "k", 5);
      assertThat(keysOf(ttl(cluster.client(other), 5))).containsExactly("k");
      await().atMost(PATIENCE).until(() -> ttl(cluster.client(follower), 1).getTTL() < 98);
      long before = System.nanoTime();
      cluster.moveLeader();

      long left = ttl(cluster.client(other), 1).getTTL();
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - before);
      assertThat(left).isGreaterThanOrEqualTo(99 - seconds);
      assertThat(list(cluster.client(other))).hasSize(20);
    }
  }

  @Test
  @Tag("full")
  @Tag("L13")
  @Tag("LE-max")
  void anotherLeaderEndsTheLeasesOfOneThatDied() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      int leader = cluster.awaitLeader();
      int follower = (leader + 1) % 3;
      grant(cluster.client(follower), 1, 8);
      put(cluster.client(follower), "k", 1);
      long stopping = System.nanoTime(); // it hands over before it is gone
      cluster.stop(leader);
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .pollInterval(Duration.ofMillis(50))
          .until(() -> cluster.client(follower).get("k").isEmpty());

      assertThat(System.nanoTime() - stopping).isGreaterThan(8_000_000_000L);
      assertThat(ttl(cluster.client(follower), 1).getTTL()).isEqualTo(-1);
    }
  }

  @Test
  @Tag("L6")
  void keepalivesAreAnsweredInOrderOnAStreamThatEndsWell() throws Exception {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var client = cluster.client(0);
      grant(client, 5, 600);

      var stream = new KeepAliveClient(client);
      long[] ids =
          LongStream.range(0, 1_000).map(i -> i % 3 == 0 ? 5 : i % 3 == 1 ? 0 : 77).toArray();
      for (long id : ids) {
        stream.keepAlive(id);
      }
      stream.halfClose();

      await().atMost(PATIENCE).until(stream::isOver);
      assertThat(stream.status().getCode()).isEqualTo(Status.Code.OK);
      assertThat(stream.answers())
          .extracting(LeaseKeepAliveResponse::getID)
          .containsExactlyElementsOf(LongStream.of(ids).boxed().toList());
      assertThat(stream.answers())
          .allSatisfy(
              answer -> assertThat(answer.getTTL()).isEqualTo(answer.getID() == 5 ? 600 : 0));
      assertThat(stream.answers().getFirst().getHeader().getRevision()).isEqualTo(1);
    }
  }

  @Test
  @Tag("full")
  @Tag("L6")
  @Tag("L9")
  @Tag("LE-min")
  void aFollowerKeepsALeaseAliveThroughTheLeaderAndItsSuccessor() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      int leader = cluster.awaitLeader();
      int follower = (leader + 1) % 3;
      var client = cluster.client(follower);
      grant(client, 1, 6);
      put(client, "k", 1);
      var stream = new KeepAliveClient(client);

      stream.keepAliveFor(1, Duration.ofSeconds(8));
      assertThat(stream.answers()).isNotEmpty().allMatch(answer -> answer.getTTL() == 6);
      cluster.stop(leader);
      stream.keepAliveFor(1, Duration.ofSeconds(8));

      assertThat(stream.answers()).allMatch(answer -> answer.getTTL() == 6);
      assertThat(client.get("k")).isEqualTo("v");
      await().atMost(PATIENCE).until(() -> client.get("k").isEmpty());
      assertThat(stream.ask(1).getTTL()).isZero();
    }
  }

  @Test
  @Tag("full")
  @Tag("L7")
  void aKeepaliveOfALeaseWhoseTimeIsOverWaitsUntilItIsGone() throws Exception {
    try (var cluster = new TestCluster(directory, 1, "--election-timeout=4000").startAll()) {
      var client = cluster.client(0);
      // A machine that stood still for a while gives all leases their time anew.
      boolean waited = false;
      for (long id = 1; !waited; id += 2) {
        assertThat(id).as("keepalives that have brought a lease back to life").isLessThan(10);
        waited = keepaliveWaits(client, id, id + 1);
      }
      assertThat(client.get("k")).isEmpty();
    }
  }

  /** Whether a keepalive of the first lease was answered when it was gone, and not before. */
  private static boolean keepaliveWaits(TestClient client, long id, long later) {
    grant(client, id, 6);
    grant(client, later, 8);
    put(client, "k", id);
    // While the store is said to be corrupt no lease is taken out of it (Q8).
    client.alarm(AlarmRequest.AlarmAction.ACTIVATE, 4242, AlarmType.CORRUPT);
    // The second one ends a second after the first at the earliest: two, but for the time that
    // the first was given if the machine paused between the grants.
    await().atMost(PATIENCE).until(() -> ttl(client, later).getTTL() == 0);

    var late = new KeepAliveClient(client);
    late.keepAlive(id);
    boolean over = ttl(client, id).getTTL() == 0 && late.answers().isEmpty();
    assertThat(client.get("k")).isEqualTo("v");
    client.alarm(AlarmRequest.AlarmAction.DEACTIVATE, 4242, AlarmType.CORRUPT);

    await().atMost(PATIENCE).until(() -> !late.answers().isEmpty());
    return over && late.answers().getFirst().getTTL() == 0;
  }

  @Test
  @Tag("full")
  @Tag("L8")
  void withoutALeaderNobodyKnowsTheTime() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      int leader = cluster.awaitLeader();
      int follower = (leader + 1) % 3;
      grant(cluster.client(follower), 1, 600);
      cluster.stop(leader);
      cluster.stop((leader + 2) % 3);
      await().atMost(PATIENCE).until(() -> cluster.client(follower).status().getLeader() == 0);

      assertRefused(
          Status.Code.UNAVAILABLE, "etcdserver: no leader", () -> ttl(cluster.client(follower), 1));
      assertThat(list(cluster.client(follower))).containsExactly(1L);
    }
  }
}
