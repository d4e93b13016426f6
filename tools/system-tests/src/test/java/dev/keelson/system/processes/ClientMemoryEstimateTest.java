package dev.keelson.system.processes;

import static dev.keelson.system.processes.ClientBytes.call;
import static dev.keelson.system.processes.ClientBytes.data;
import static dev.keelson.system.processes.ClientBytes.join;
import static dev.keelson.system.processes.ClientBytes.message;
import static dev.keelson.system.processes.ClientBytes.post;
import static dev.keelson.system.processes.ClientBytes.preface;
import static dev.keelson.system.processes.ClientBytes.request;
import static dev.keelson.system.processes.ClientBytes.text;
import static dev.keelson.system.processes.ClientBytes.upgrade;
import static dev.keelson.system.processes.HeapUsage.awaitTotal;
import static dev.keelson.system.processes.HeapUsage.total;
import static dev.keelson.system.processes.Misbehavior.key;

import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.system.processes.Misbehavior.Wave;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the client memory budget's estimates with the heap that idle clients really hold. */
@Tag("safety")
@Tag("full")
class ClientMemoryEstimateTest {
  private static final AtomicInteger KEYS = new AtomicInteger();
  private static final AtomicInteger USED_LEASES = new AtomicInteger();
  private static final long CAMPAIGN_LEASE = 1_000_000;
  private static final int LOCKS = 50;
  private static final int ELECTIONS = 50;
  private static final int CONNECTIONS = 400;
  private static final int STREAMS = 1_000;
  private static final byte[] PREFACE = preface(1 << 30);
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final String LOCK = "/v3lockpb.Lock/Lock";
  private static final String RENEWAL = "renewal stream";
  private static final String STARTED = "grpc_server_started_total";
  private static final String SENT = "grpc_server_msg_sent_total";
  private static final String WATCHERS = "etcd_debugging_mvcc_watcher_total";
  private static final String JSON_WATCH = "{\"create_request\":{\"key\":\"YQ==\"}}";

  @Test
  @Tag("MEM-bound")
  void idleClientsHoldNoMoreHeapThanTheyAreCharged() throws Exception {
    var softly = new SoftAssertions();
    try (var cluster =
        ProcessCluster.prepare(HeapUsage.WIDE_REFERENCES, 1, List.of(Clusters.PATIENT))) {
      var member = cluster.member(0);
      member.start();
      member.awaitServing();
      try (var clients = new MisbehavingClients(ClientMemoryTest.address(member));
          var store = Store.connect(member.endpoint())) {
        holdLocks(store);
        electLargeLeaders(store);
        for (var idle : waves()) {
          // The first wave loads classes and fills pools.
          var before = send(member, store, clients, idle);
          send(member, store, clients, idle)
              .assertChargedSince(before, idle.wave(), "idle", softly);
        }
      }
    }
    softly.assertAll();
  }

  /** Each call of the wave is idle once the member has created its watchers. */
  private record IdleWave(Wave wave, int watchersPerCall) {}

  private static List<IdleWave> waves() {
    var election = LeaderRequest.newBuilder().setName(key("election"));
    byte[] renewal = encoded(LeaseKeepAliveRequest.newBuilder().setID(1));
    return List.of(
        streams("unfinished put", 0, id -> call(id, "/etcdserverpb.KV/Put")),
        streams(
            "empty watch stream",
            0,
            id -> call(id, WATCH, "token", "t".repeat(1_000), "grpc-timeout", "1H")),
        streams("stream with 1 watcher", 1, id -> watchers(id, 1, false)),
        streams("stream with 20 key watchers", 20, id -> watchers(id, 20, false)),
        streams("stream with 20 range watchers", 20, id -> watchers(id, 20, true)),
        streams(
            RENEWAL,
            0,
            id -> join(call(id, "/etcdserverpb.Lease/LeaseKeepAlive"), data(id, renewal, false))),
        calls("/v3electionpb.Election/Observe", () -> election),
        calls("/v3electionpb.Election/Campaign", ClientMemoryEstimateTest::nextCampaign),
        calls(LOCK, ClientMemoryEstimateTest::nextLockRequest),
        streams(
            "JSON watch over HTTP/2",
            1,
            id -> join(request(id, "POST", "/v3/watch", 0), data(id, text(JSON_WATCH), true))),
        connections("gRPC connection", 1, PREFACE, id -> watchers(id, 1, false)),
        connections("HTTP/1.1 connection", 1, new byte[0], _ -> post("/v3/watch", JSON_WATCH)),
        connections("WebSocket", 0, new byte[0], _ -> upgrade("/v3/watch")));
  }

  private static IdleWave streams(String name, int watchers, IntFunction<byte[]> stream) {
    return new IdleWave(new Wave(name, 10, PREFACE, STREAMS / 10, stream), watchers);
  }

  private static IdleWave connections(
      String name, int watchers, byte[] opening, IntFunction<byte[]> call) {
    return new IdleWave(new Wave(name, CONNECTIONS, opening, 1, call), watchers);
  }

  private static IdleWave calls(String method, Supplier<MessageLite.Builder> request) {
    return streams(method, 1, id -> join(call(id, method), data(id, encoded(request.get()), true)));
  }

  private static void holdLocks(Store store) {
    for (int i = 0; i < LOCKS; i++) {
      store.put(PutRequest.newBuilder().setKey(key("l" + i + "/holder")));
    }
  }

  /** Campaigns with the same lease all read the leader's value, and watch its key. */
  private static void electLargeLeaders(Store store) {
    for (int i = 0; i < ELECTIONS; i++) {
      var large = key("large" + i + "/" + "x".repeat(4_000));
      store.put(PutRequest.newBuilder().setKey(large).setValue(large));
    }
    store.grantLease(CAMPAIGN_LEASE, 3_600);
  }

  /** The campaigns of one election share a key, which they can only take over in turn. */
  private static CampaignRequest.Builder nextCampaign() {
    var name = key("large" + KEYS.incrementAndGet() % ELECTIONS);
    return CampaignRequest.newBuilder().setName(name).setLease(CAMPAIGN_LEASE);
  }

  private static LockRequest.Builder nextLockRequest() {
    int lease = USED_LEASES.incrementAndGet();
    return LockRequest.newBuilder().setName(key("l" + lease % LOCKS)).setLease(lease);
  }

  /** The lease of a call that names none would expire during a later measurement. */
  private static void grantLeasesOfNextWave(Store store) {
    IntStream.rangeClosed(1, STREAMS)
        .parallel()
        .forEach(i -> store.grantLease((long) USED_LEASES.get() + i, 3_600));
  }

  /** Each watcher has a key of its own, so that none shares an entry of the index. */
  private static byte[] watchers(int stream, int count, boolean ranges) {
    var requests =
        IntStream.range(0, count)
            .mapToObj(_ -> "key/" + KEYS.incrementAndGet())
            .map(
                name ->
                    WatchCreateRequest.newBuilder()
                        .setKey(key(name + "/"))
                        .setRangeEnd(key(ranges ? name + "0" : "")))
            .map(create -> encoded(WatchRequest.newBuilder().setCreateRequest(create)));
    return join(call(stream, WATCH), data(stream, join(requests.toArray(byte[][]::new)), false));
  }

  private static byte[] encoded(MessageLite.Builder request) {
    return message(request.build().toByteArray(), false);
  }

  /** Returns the usage once all calls are idle. */
  private static HeapUsage send(
      MemberProcess member, Store store, MisbehavingClients clients, IdleWave idle)
      throws IOException {
    var wave = idle.wave();
    if (wave.name().equals(LOCK)) {
      grantLeasesOfNextWave(store);
    }
    long count = (long) wave.connections() * wave.parts();
    long started = total(member, STARTED) + count;
    long watchers = total(member, WATCHERS) + count * idle.watchersPerCall();
    long responses = wave.name().equals(RENEWAL) ? total(member, SENT) + count : 0;
    clients.send(wave);
    awaitTotal(member, STARTED, started);
    awaitTotal(member, WATCHERS, watchers);
    awaitTotal(member, SENT, responses);
    return HeapUsage.of(member);
  }
}
