package dev.keelson.system.processes;

import static dev.keelson.system.processes.ClientBytes.call;
import static dev.keelson.system.processes.ClientBytes.data;
import static dev.keelson.system.processes.ClientBytes.join;
import static dev.keelson.system.processes.ClientBytes.message;
import static dev.keelson.system.processes.ClientBytes.post;
import static dev.keelson.system.processes.ClientBytes.preface;
import static dev.keelson.system.processes.ClientBytes.request;
import static dev.keelson.system.processes.ClientBytes.text;
import static dev.keelson.system.processes.HeapUsage.awaitTotal;
import static dev.keelson.system.processes.HeapUsage.total;
import static dev.keelson.system.processes.Misbehavior.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3electionpb.LeaderKey;
import dev.keelson.api.v3electionpb.ProclaimRequest;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.system.processes.Misbehavior.Wave;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the client memory budget's estimates with the heap of calls that wait for a quorum. */
@Tag("safety")
@Tag("full")
class QueuedCallMemoryTest {
  /** With the longest election timeout, requests time out after 105 s. */
  private static final List<String> FLAGS =
      List.of("--election-timeout=50000", "--strict-reconfig-check=false");

  private static final AtomicInteger KEYS = new AtomicInteger();
  private static final int CONNECTIONS = 400;
  private static final byte[] PREFACE = preface(1 << 30);
  private static final String PUT = "/etcdserverpb.KV/Put";
  private static final String JSON_PUT = "{\"key\":\"YQ==\"}";
  private static final String RECEIVED = "grpc_server_msg_received_total";
  private static final String HANDLED = "grpc_server_handled_total";

  /** The first three cover every estimate. */
  static Stream<Named<Wave>> waves() {
    byte[] put = message(PutRequest.newBuilder().setKey(key("a")).build().toByteArray(), false);
    return Stream.of(
            calls("/v3lockpb.Lock/Lock", key -> LockRequest.newBuilder().setName(key).setLease(1)),
            streams(
                "JSON put over HTTP/2",
                id -> join(request(id, "POST", "/v3/kv/put", 0), data(id, text(JSON_PUT), true))),
            new Wave(
                "gRPC connection with a token",
                CONNECTIONS,
                PREFACE,
                1,
                id -> join(call(id, PUT, "token", "t".repeat(4_000)), data(id, put, true))),
            new Wave(
                "HTTP/1.1 connection",
                CONNECTIONS,
                new byte[0],
                1,
                _ -> post("/v3/kv/put", JSON_PUT)),
            calls(PUT, key -> PutRequest.newBuilder().setKey(key)),
            calls("/etcdserverpb.KV/Range", key -> RangeRequest.newBuilder().setKey(key)),
            calls(
                "/v3electionpb.Election/Campaign",
                key -> CampaignRequest.newBuilder().setName(key).setLease(1)),
            calls(
                "/v3electionpb.Election/Proclaim",
                key ->
                    ProclaimRequest.newBuilder()
                        .setLeader(LeaderKey.newBuilder().setKey(key).setLease(1))))
        .limit(Tier.choose(3, Integer.MAX_VALUE))
        .map(wave -> Named.of(wave.name(), wave));
  }

  @ParameterizedTest
  @MethodSource("waves")
  @Tag("MEM-bound")
  void queuedCallsHoldNoMoreHeapThanTheyAreCharged(Wave wave) throws IOException {
    try (var silentPeer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var cluster = ProcessCluster.start(HeapUsage.WIDE_REFERENCES, 1, FLAGS);
        var store = Store.connect(cluster.member(0).endpoint())) {
      var peer =
          MemberAddRequest.newBuilder()
              .addPeerURLs("http://127.0.0.1:" + silentPeer.getLocalPort());
      var added = ClusterGrpc.newBlockingStub(store.channel()).memberAdd(peer.build());
      assertThat(added.getMember().getIsLearner()).isFalse();
      measure(cluster.member(0), wave);
    }
  }

  private static void measure(MemberProcess member, Wave wave) throws IOException {
    var softly = new SoftAssertions();
    long calls = (long) wave.connections() * wave.parts();
    long received = total(member, RECEIVED);
    long handled = total(member, HANDLED);
    try (var warmUp = new MisbehavingClients(ClientMemoryTest.address(member));
        var clients = new MisbehavingClients(ClientMemoryTest.address(member))) {
      // Loads classes, and fills the window of proposals.
      warmUp.send(wave);
      awaitTotal(member, RECEIVED, received + calls);
      var before = HeapUsage.of(member);

      clients.send(wave);
      awaitTotal(member, RECEIVED, received + 2 * calls);
      HeapUsage.of(member).assertChargedSince(before, wave, "waiting", softly);
      assertThat(total(member, HANDLED)).as("calls that have ended").isEqualTo(handled);

      clients.disconnect();
      awaitTotal(member, HANDLED, handled + calls);
      HeapUsage.of(member).assertChargedSince(before, wave, "canceled", softly);
      assertThat(total(member, HANDLED)).as("calls that have ended").isEqualTo(handled + calls);
    }
    softly.assertAll();
  }

  /** Each key has a prefix of its own, which needs the most branches in the write queue. */
  private static Wave calls(String method, Function<ByteString, MessageLite.Builder> request) {
    return streams(
        method,
        id -> {
          var key = key(("/" + KEYS.incrementAndGet() + "x".repeat(20)).repeat(4));
          byte[] body = message(request.apply(key).build().toByteArray(), false);
          return join(call(id, method), data(id, body, true));
        });
  }

  private static Wave streams(String name, IntFunction<byte[]> stream) {
    return new Wave(name, 4, PREFACE, 500, stream);
  }
}
