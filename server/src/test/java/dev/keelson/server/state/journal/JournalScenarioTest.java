package dev.keelson.server.state.journal;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.Origin;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.migration.RepeatRequest;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3electionpb.ProclaimRequest;
import dev.keelson.api.v3electionpb.ResignRequest;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.api.v3lockpb.UnlockRequest;
import dev.keelson.server.FaultyMachine;
import dev.keelson.server.SignedIn;
import dev.keelson.server.TestCluster;
import io.grpc.Channel;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of a running cluster, in which one member's clock is a year ahead. */
@Tag("full")
class JournalScenarioTest {
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
  private static final int AHEAD = 2;

  @TempDir private Path directory;

  @Test
  void everyPathOfAWriteLeavesTheSameNoteOnAllMembers() throws Exception {
    long start = System.currentTimeMillis();
    try (var cluster = new TestCluster(directory, 3, "--bcrypt-cost=4");
        var http = HttpClient.newHttpClient()) {
      var machine = new FaultyMachine();
      machine.wallClockAheadMillis = 365 * DAY_MILLIS;
      cluster.start(0);
      cluster.start(1);
      cluster.start(AHEAD, machine.create(cluster.config(AHEAD), 100));
      var client = cluster.client(AHEAD);
      // Until it has heard from its peers, the member uses its own clock.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> origin(client.channel(), client.put("k", "v")).getTimeMillis(),
              millis -> millis < start + DAY_MILLIS);
      var uri = URI.create("http://127.0.0.1:" + cluster.clientPort(AHEAD) + "/v3/kv/put");
      var body = HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}");
      http.send(
          HttpRequest.newBuilder(uri).POST(body).build(), HttpResponse.BodyHandlers.ofString());
      long anonymous = client.put("k", "v");
      var root = SignedIn.switchOn(client.channel()).channel();
      long last = writeOnEveryPath(root);

      var origins = origins(root, last);
      assertThat(origins)
          .extracting(Origin::getTimeMillis)
          .isSorted()
          .allMatch(millis -> Math.abs(millis - start) < DAY_MILLIS);
      assertThat(origins).extracting(Origin::getAddress).containsOnly("127.0.0.1");
      var named = origins.subList((int) anonymous - 1, origins.size());
      assertThat(named).extracting(Origin::getUser).hasSizeGreaterThan(9).containsOnly("root");
      for (int member = 0; member < AHEAD; member++) {
        assertThat(origins(SignedIn.as(cluster.client(member).channel(), "root").channel(), last))
            .isEqualTo(origins);
      }
    }
  }

  /** Takes a lease's minimum time to live. */
  @Test
  void expiryIsNamedAsSuch() throws Exception {
    try (var cluster =
        new TestCluster(directory, 1, "--heartbeat-interval=100", "--election-timeout=600")
            .startAll()) {
      var client = cluster.client(0);
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(
              () -> {
                long id =
                    client
                        .leases()
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(1).setID(7).build())
                        .getID();
                return client.kv().put(put().setLease(id).build()).hasHeader();
              });
      var gone =
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> client.range("k", false), r -> r.getCount() == 0);

      var origin = origin(client.channel(), gone.getHeader().getRevision());
      assertThat(origin.getExpiredLease()).isEqualTo(7);
      assertThat(origin.getTimeMillis()).isPositive();
    }
  }

  private static PutRequest.Builder put() {
    return PutRequest.newBuilder().setKey(copyFromUtf8("k"));
  }

  /** Returns the last revision. */
  private static long writeOnEveryPath(Channel channel) {
    var name = copyFromUtf8("name");
    var kv = KVGrpc.newBlockingStub(channel);
    var leases = LeaseGrpc.newBlockingStub(channel);
    var locks = LockGrpc.newBlockingStub(channel);
    var elections = ElectionGrpc.newBlockingStub(channel);
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put()));
    var _ = kv.txn(txn.build());
    var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(put().getKey()).build());
    var _ =
        MigrationGrpc.newBlockingStub(channel)
            .repeat(RepeatRequest.newBuilder().addTransactions(txn).build());
    var held = locks.lock(LockRequest.newBuilder().setName(name).setLease(lease).build());
    var _ = locks.unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
    var leader =
        elections
            .campaign(CampaignRequest.newBuilder().setName(name).setLease(lease).build())
            .getLeader();
    var _ =
        elections.proclaim(ProclaimRequest.newBuilder().setLeader(leader).setValue(name).build());
    var _ = elections.resign(ResignRequest.newBuilder().setLeader(leader).build());
    var _ = kv.put(put().setLease(lease).build());
    return leases
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build())
        .getHeader()
        .getRevision();
  }

  private static List<Origin> origins(Channel channel, long last) {
    return LongStream.rangeClosed(2, last).mapToObj(revision -> origin(channel, revision)).toList();
  }

  private static Origin origin(Channel channel, long revision) {
    var request = RevisionRequest.newBuilder().setRevision(revision).setLinearizable(true);
    return InspectGrpc.newBlockingStub(channel).revision(request.build()).getOrigin();
  }
}
