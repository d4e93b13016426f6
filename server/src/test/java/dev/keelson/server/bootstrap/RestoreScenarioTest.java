package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.etcd.Samples;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import dev.keelson.server.WatchClient;
import dev.keelson.server.WatchClient.Seen;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members begin with data that others have left. */
@Timeout(300)
@Tag("full")
class RestoreScenarioTest {
  private static final long LEASE = 7_777;
  private static final long TTL_SECONDS = 600;

  @TempDir private Path directory;

  @Test
  @Tag("case-232")
  @Tag("case-233")
  void clientsAndWatchersGoOnWhenAllMembersWereLost() throws IOException, StartException {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      var client = cluster.client(0);
      var _ =
          client
              .leases()
              .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build());
      putLeased(client, "k/leased");
      long seen = client.put("k/1", "seen");
      long missed = client.put("k/2", "missed");
      Path backup = save(client);

      for (int member = 0; member < 3; member++) {
        cluster.stop(member);
        cluster.wipe(member);
      }
      for (int member = 0; member < 3; member++) {
        restore(backup, cluster.config(member));
      }
      var _ = cluster.startAll();

      var watch = WatchClient.open(cluster.client(1).channel(), "k/", seen + 1);
      long next = cluster.client(2).put("k/1", "new");
      assertThat(next).isEqualTo(missed + 1);
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () ->
                  assertThat(watch.seen())
                      .containsExactly(new Seen(missed, "k/2=missed"), new Seen(next, "k/1=new")));
      requireEqualHashes(cluster, next);
      var lease =
          client
              .leases()
              .leaseTimeToLive(
                  LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
      assertThat(lease.getGrantedTTL()).isEqualTo(TTL_SECONDS);
      assertThat(lease.getTTL()).isBetween(TTL_SECONDS - 120, TTL_SECONDS);
      assertThat(lease.getKeysList()).containsExactly(ByteString.copyFromUtf8("k/leased"));
    }
  }

  @Test
  void noMemberStartsEmptyBesideARestoredOne() throws IOException, StartException {
    try (var cluster = new TestCluster(directory, 3)) {
      restore(Samples.snapshot("tiny", directory), cluster.config(0));
      cluster.start(0);

      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("restore this member from the same backup");

      cluster.wipe(1);
      restore(Samples.snapshot("tiny", directory), cluster.config(1));
      cluster.start(1);
      assertThat(cluster.client(1).put("k", "v")).isEqualTo(4);
    }
  }

  private static void putLeased(TestClient client, String key) {
    var _ =
        client
            .kv()
            .put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setLease(LEASE)
                    .build());
  }

  private Path save(TestClient client) throws IOException {
    Path file = directory.resolve("backup");
    var messages =
        MaintenanceGrpc.newBlockingStub(client.channel())
            .snapshot(SnapshotRequest.getDefaultInstance());
    try (var out = Files.newOutputStream(file)) {
      while (messages.hasNext()) {
        messages.next().getBlob().writeTo(out);
      }
    }
    return file;
  }

  private static void restore(Path backup, ServerConfig config) throws IOException {
    var machine = Machine.own(config);
    var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
    var _ = SnapshotRestore.run(tools, new SnapshotRestore.Source(backup, false, 0), config);
  }

  private static void requireEqualHashes(TestCluster cluster, long revision) {
    for (int member = 0; member < 3; member++) {
      var client = cluster.client(member);
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> client.status().getHeader().getRevision() >= revision);
      assertThat(client.hash(revision).getHash())
          .isEqualTo(cluster.client(0).hash(revision).getHash());
    }
  }

  /** Stop etcd, start the member: the shortest way there is. */
  @Test
  void aMemberStartsOnTheDataOfEtcd() throws IOException, StartException {
    try (var cluster = new TestCluster(directory, 1)) {
      Files.move(Samples.directory("dir-snapfiles-3.7.1", directory), cluster.dataDir(0));

      cluster.start(0);

      var client = cluster.client(0);
      assertThat(client.get("last")).isEqualTo("1"); // only in etcd's log
      assertThat(client.members().getFirst().getID()).isEqualTo(0xbe5f1a2c9c48d77eL);
      long next = client.put("k/4", "ours");
      cluster.stop(0);
      cluster.start(0);
      assertThat(client.get("k/4")).isEqualTo("ours");
      assertThat(client.status().getHeader().getRevision()).isEqualTo(next);
    }
  }
}
