package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberUpdateRequest;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that come back without their data, or at another address. */
@Tag("MB-rejoin")
@Tag("full")
@Timeout(300)
@Tag("safety")
class RejoinScenarioTest {
  @TempDir private Path directory;

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
  }

  private TestCluster cluster(String... flags) throws StartException {
    var all = Stream.concat(Stream.of("--election-timeout=1000"), Stream.of(flags));
    var cluster = new TestCluster(directory, 3, all.toArray(String[]::new)).startAll();
    cluster.client(0).put("k", "1");
    soon().until(() -> members(cluster, 0).stream().noneMatch(one -> one.getName().isEmpty()));
    return cluster;
  }

  private static List<Member> members(TestCluster cluster, int asked) {
    return cluster.client(asked).members();
  }

  private static long idOf(TestCluster cluster, int asked, int member) {
    return members(cluster, asked).stream()
        .filter(one -> one.getName().equals("m" + member))
        .mapToLong(Member::getID)
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Tag("MB-id")
  void aMemberWithoutItsDataComesBackUnderANewIdAndVotes() throws StartException, IOException {
    try (var cluster = cluster()) {
      long lost = idOf(cluster, 0, 2);
      cluster.stop(1);
      cluster.stop(2);
      cluster.wipe(2);

      cluster.start(2);
      soon().until(() -> health(cluster, 2).contains("WAITS FOR a leader"));
      cluster.start(1);

      soon().until(() -> health(cluster, 2).contains("\"health\":\"true\""));
      assertThat(idOf(cluster, 0, 2)).isNotEqualTo(lost);
      assertThat(members(cluster, 0)).hasSize(3).noneMatch(Member::getIsLearner);
      cluster.stop(0);
      assertThat(cluster.client(2).put("with its vote", "1")).isPositive();
      assertThat(cluster.client(2).get("k")).isEqualTo("1");
    }
  }

  /** The port holds the first connection until the member has caught up, before its promotion. */
  @Test
  void aFormerVoterServesClientsWhileItIsALearner() throws StartException, IOException {
    try (var cluster = cluster()) {
      var grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
      long lease = cluster.client(0).leases().leaseGrant(grant).getID();
      cluster.stop(2);
      cluster.wipe(2);
      cluster.start(2);

      try (var client = soon().until(() -> connected(cluster, 2), _ -> true)) {
        var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
        var watch =
            ClientCalls.blockingServerStreamingCall(
                client.connection(),
                WatchGrpc.getWatchMethod(),
                CallOptions.DEFAULT,
                WatchRequest.newBuilder().setCreateRequest(create).build());
        assertThat(watch.next().getCreated()).isTrue();
        var keepAlive =
            ClientCalls.blockingServerStreamingCall(
                client.connection(),
                LeaseGrpc.getLeaseKeepAliveMethod(),
                CallOptions.DEFAULT,
                LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        assertThat(keepAlive.next().getTTL()).isEqualTo(600);
        assertThat(client.get("k")).isEqualTo("1");
        long revision = client.put("k", "2");
        assertThat(watch.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
      }
    }
  }

  /** Uses a new channel, because one that has failed would back off past the promotion. */
  private static TestClient connected(TestCluster cluster, int member) {
    var client = new TestClient(cluster.clientPort(member));
    try {
      var _ =
          MaintenanceGrpc.newBlockingStub(client.connection())
              .status(StatusRequest.getDefaultInstance());
      return client;
    } catch (StatusRuntimeException e) {
      client.close();
      throw e;
    }
  }

  @Test
  void anotherAddressNeedsMemberUpdate() throws StartException, IOException {
    try (var cluster = cluster()) {
      long id = idOf(cluster, 0, 2);
      var recorded = cluster.peerUrl(2);
      cluster.stop(2);
      var volume = Files.move(cluster.dataDir(2), directory.resolve("volume"));
      cluster.move(2);
      String command = "keelson member update %x --peer-urls=%s".formatted(id, cluster.peerUrl(2));

      cluster.start(2);
      soon().until(() -> health(cluster, 2).contains(command));
      cluster.stop(2);
      cluster.wipe(2);
      Files.move(volume, cluster.dataDir(2));
      cluster.start(2);
      soon().until(() -> health(cluster, 2).contains(command));
      assertThat(members(cluster, 0))
          .hasSize(3)
          .anyMatch(one -> one.getID() == id && one.getPeerURLsList().equals(List.of(recorded)));

      var update = MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(cluster.peerUrl(2));
      var _ = ClusterGrpc.newBlockingStub(cluster.client(0).channel()).memberUpdate(update.build());

      soon().until(() -> health(cluster, 2).contains("\"health\":\"true\""));
      assertThat(idOf(cluster, 2, 2)).isEqualTo(id);
    }
  }

  private static String health(TestCluster cluster, int member)
      throws IOException, InterruptedException {
    var uri = URI.create("http://127.0.0.1:" + cluster.clientPort(member) + "/health");
    try (var http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    }
  }

  /** It begins anew as the member that it was, and is refused; then it asks. */
  @Test
  @Tag("MB-id")
  void aMemberWithoutItsDataThatStartsBeforeAllOthersComesBackAtItsSecondStart()
      throws StartException, IOException, InterruptedException {
    var logs = directory.resolve("logs");
    try (var cluster = cluster("--wal-dir=" + logs.resolve(TestCluster.MEMBER))) {
      long lost = idOf(cluster, 0, 2);
      for (int member = 0; member < 3; member++) {
        cluster.stop(member);
      }
      cluster.wipe(2);
      TestCluster.delete(logs.resolve("m2"));

      cluster.start(2);
      cluster.start(0);
      cluster.start(1);
      assertThat(cluster.server(2).awaitTermination().exitCode()).isEqualTo(1);
      cluster.stop(2);
      cluster.start(2);

      soon().until(() -> cluster.client(2).get("k").equals("1"));
      assertThat(idOf(cluster, 0, 2)).isNotEqualTo(lost);

      Path log = logs.resolve("m2");
      Path volume = directory.resolve("volume");
      cluster.stop(2);
      Files.move(log, volume);
      rejoins(cluster);

      cluster.stop(2);
      TestCluster.delete(log);
      Files.move(volume, log);
      rejoins(cluster);
      assertThat(log)
          .as("the WALs of the false start and of the returned volume")
          .isDirectoryContaining("glob:**.lost")
          .isDirectoryContaining("glob:**.lost.2");
    }
  }

  @Test
  void rejoinKeepsALinkedWalOnItsVolume() throws StartException, IOException {
    try (var cluster = cluster()) {
      cluster.stop(2);
      Path link = cluster.home(2).resolve("wal");
      Path volume = Files.move(link, directory.resolve("volume"));
      Files.createSymbolicLink(link, volume);
      Files.writeString(cluster.home(2).resolve("MEMBER"), "corrupt");

      rejoins(cluster);

      assertThat(link).isSymbolicLink();
      assertThat(volume).isDirectoryContaining("glob:**.wal");
      assertThat(volume.resolve("member.lost")).isDirectoryContaining("glob:**.wal");
    }
  }

  /** Its data without the matching WAL does not show what it had promised. */
  private static void rejoins(TestCluster cluster) throws StartException {
    long lost = idOf(cluster, 0, 2);

    cluster.start(2);

    soon().until(() -> cluster.client(2).get("k").equals("1"));
    assertThat(idOf(cluster, 0, 2)).isNotEqualTo(lost);
  }
}
