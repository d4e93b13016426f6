package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.raft.Message;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.server.replication.transport.PeerListener;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that joins has an empty store: nobody is answered from it. */
@Timeout(300)
@Tag("full")
@Tag("safety")
class JoiningScenarioTest {
  private static final int KEYS = 8;
  private static final String ALL =
      "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"serializable\":true}";

  @TempDir private Path directory;

  private final HttpClient http = HttpClient.newHttpClient();
  private final Deafness deafness = new Deafness();

  @ParameterizedTest(name = "learner {0}")
  @ValueSource(booleans = {true, false})
  @Tag("MB19")
  void aMemberThatJoinsAnswersNothingBeforeItHasCaughtUp(boolean learner) throws Exception {
    try (var cluster = new TestCluster(directory, 1, "--election-timeout=1000").startAll()) {
      long revision = 0;
      for (int i = 0; i < KEYS; i++) {
        revision = cluster.client(0).put("key " + i, "value");
      }
      int added = cluster.addPorts(0);
      cluster.client(0).addMember(cluster.peerUrl(added), learner);
      deafness.lasts = true;
      startDeaf(cluster, added);
      assertNotReady(cluster, added);
      cluster.stop(added);
      startDeaf(cluster, added); // no more than before
      assertNotReady(cluster, added);

      var channel = cluster.client(added).channel();
      var range =
          RangeRequest.newBuilder().setKey(zero()).setRangeEnd(zero()).setSerializable(true);
      var read = KVGrpc.newFutureStub(channel).withWaitForReady().range(range.build());
      var status =
          MaintenanceGrpc.newFutureStub(channel)
              .withWaitForReady()
              .status(StatusRequest.getDefaultInstance());
      var json = http.sendAsync(post(cluster, added), BodyHandlers.ofString());
      assertNotReady(cluster, added);
      assertThat(read.isDone() || status.isDone() || json.isDone()).isFalse();
      deafness.lasts = false;

      assertThat(read.get().getCount()).isEqualTo(KEYS);
      assertThat(status.get().getHeader().getRevision()).isEqualTo(revision);
      assertThat(json.get().body()).contains("\"count\":\"" + KEYS + "\"");
      await().until(() -> get(cluster, added, "/readyz/joined").statusCode() == 200);

      cluster.stop(0);
      cluster.stop(added);
      cluster.start(added);
      assertThat(cluster.client(added).range("key 7", true).getCount())
          .as("without the others, once it has caught up")
          .isEqualTo(1);
    }
  }

  private void startDeaf(TestCluster cluster, int member) throws StartException {
    var own = Machine.own(cluster.config(member));
    cluster.start(
        member,
        new Machine(own.tuning(), own.workers(), own.disk(), own.engines(), own.space(), deafness));
  }

  private void assertNotReady(TestCluster cluster, int member) throws Exception {
    assertThat(get(cluster, member, "/readyz/joined").statusCode()).isEqualTo(503);
    assertThat(get(cluster, member, "/health").statusCode()).isEqualTo(503);
    assertThat(get(cluster, member, "/health?serializable=true").statusCode()).isEqualTo(503);
    assertThat(get(cluster, member, "/livez").statusCode()).isEqualTo(200);
  }

  private HttpResponse<String> get(TestCluster cluster, int member, String path) throws Exception {
    return http.send(
        HttpRequest.newBuilder(uri(cluster, member, path)).build(), BodyHandlers.ofString());
  }

  private static HttpRequest post(TestCluster cluster, int member) {
    return HttpRequest.newBuilder(uri(cluster, member, "/v3/kv/range"))
        .POST(BodyPublishers.ofString(ALL))
        .build();
  }

  private static URI uri(TestCluster cluster, int member, String path) {
    return URI.create("http://127.0.0.1:" + cluster.clientPort(member) + path);
  }

  /** As both ends of a range, all keys. */
  private static ByteString zero() {
    return ByteString.copyFrom(new byte[1]);
  }

  /** Loses what peers say for as long as it lasts. */
  private static final class Deafness implements PeerFilter {
    private volatile boolean lasts;

    @Override
    public MemberTransport outgoing(long self, MemberTransport transport) {
      return transport;
    }

    @Override
    public PeerListener incoming(long self, PeerListener listener) {
      return new PeerListener() {
        @Override
        public void onMessage(Message message) {
          if (!lasts) {
            listener.onMessage(message);
          }
        }

        @Override
        public void onConnected(long peer) {
          listener.onConnected(peer);
        }

        @Override
        public void onDisconnected(long peer) {
          listener.onDisconnected(peer);
        }
      };
    }
  }
}
