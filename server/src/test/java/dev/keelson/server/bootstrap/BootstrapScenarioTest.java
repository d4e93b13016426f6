package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.etcd.Samples;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.admin.Survivors;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.replication.transport.LogLines;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Empty members do not serve as a new cluster once they learn of earlier data. */
@Tag("MB-bootstrap")
@Tag("full")
@Timeout(300)
@Tag("safety")
class BootstrapScenarioTest {
  private static final int WRONG_DATA = 72;
  private static final String HEALTHY = "\"health\":\"true\"";

  @TempDir private Path directory;

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions();
  }

  @ParameterizedTest(name = "restored with the token {0}")
  @ValueSource(strings = {"etcd-cluster", "another"})
  void emptyMembersStopWhenARestoredPeerStarts(String token) throws Exception {
    try (var cluster = new TestCluster(directory, 3)) {
      Path backup = Samples.snapshot("tiny", directory);
      var first = withToken(cluster.config(0), token);
      restore(backup, first);
      cluster.start(1);
      cluster.start(2);
      soon().until(() -> health(cluster, 1).contains(HEALTHY));

      try (var restored = KeelsonServer.start(first)) {
        for (int member = 1; member < 3; member++) {
          assertStops(cluster, member, "the member at " + cluster.peerUrl(0) + " holds data");
        }

        for (int member = 1; member < 3; member++) {
          cluster.wipe(member);
          restore(backup, withToken(cluster.config(member), token));
          cluster.start(member);
        }
        assertThat(cluster.client(1).put("k", "v")).isEqualTo(4);
        assertThat(restored.isRunning()).isTrue();
      }
    }
  }

  @Test
  void aClusterWithWritesKeepsRunningButIsUnhealthyWhileARestoredPeerResponds() throws Exception {
    try (var cluster = new TestCluster(directory, 3)) {
      restore(Samples.snapshot("tiny", directory), cluster.config(0));
      cluster.start(1);
      cluster.start(2);
      cluster.client(1).put("k", "new");
      soon().until(() -> cluster.client(2).get("k").equals("new"));

      cluster.start(0);

      for (int member : List.of(1, 2)) {
        soon().until(() -> health(cluster, member).contains(cluster.peerUrl(0) + " holds other"));
        assertThat(cluster.client(member).get("k")).isEqualTo("new");
      }
      cluster.stop(0);
      soon().until(() -> health(cluster, 1).contains(HEALTHY));
    }
  }

  @Test
  void emptyMembersExitWhileTheBackupLocationHoldsBackups() throws Exception {
    Path backups = directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 1, "--backup-dir=" + backups).startAll()) {
      cluster.client(0).put("k", "v");
      awaitBackup(backups);
      cluster.stop(0);
      Path volume = Files.move(cluster.dataDir(0), directory.resolve("unmounted"));

      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(StartException.class)
          .hasMessageContaining(backups + " holds backups");
      assertThat(cluster.dataDir(0)).as("ready for a restore").isEmptyDirectory();

      TestCluster.delete(cluster.dataDir(0));
      Files.move(volume, cluster.dataDir(0));
      cluster.start(0);
      assertThat(cluster.client(0).get("k")).isEqualTo("v");

      cluster.stop(0);
      cluster.wipe(0);
      Files.move(backups, directory.resolve("earlier-backups"));
      cluster.start(0);
      assertThat(cluster.client(0).put("k", "new")).isEqualTo(2);
    }
  }

  @Test
  void backupsDoNotKeepAMemberFromJoiningLateOrRejoining() throws Exception {
    Path backups = directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 3, "--backup-dir=" + backups)) {
      cluster.start(0);
      cluster.start(1);
      cluster.client(0).put("k", "v");
      awaitBackup(backups);

      cluster.start(2);
      soon().until(() -> cluster.client(2).get("k").equals("v"));
      soon().until(() -> cluster.server(0).knowsAll() && cluster.server(1).knowsAll());

      for (int member = 0; member < 3; member++) {
        cluster.stop(member);
      }
      cluster.wipe(2);
      var config = cluster.config(2);
      var early =
          CompletableFuture.supplyAsync(() -> start(config), task -> new Thread(task).start());
      cluster.start(0);
      cluster.start(1);
      try (var _ = early.join()) {
        soon().until(() -> health(cluster, 2).contains(HEALTHY));
      }
    }
  }

  @Test
  void backupsDoNotKeepTheFounderOfAGrownClusterFromRejoining() throws Exception {
    Path backups = directory.resolve("backups");
    try (var cluster =
        new TestCluster(directory, 1, "--backup-dir=" + backups, "--election-timeout=1000")
            .startAll()) {
      cluster.client(0).put("k", "v");
      awaitBackup(backups);
      add(cluster, cluster.addPorts(0));
      add(cluster, cluster.addPorts(0, 1));
      cluster.stop(0);
      cluster.wipe(0);

      cluster.start(0);

      soon().until(() -> health(cluster, 0).contains(HEALTHY));
      assertThat(cluster.client(0).get("k")).isEqualTo("v");
    }
  }

  private static void add(TestCluster cluster, int member) throws StartException {
    var request = MemberAddRequest.newBuilder().addPeerURLs(cluster.peerUrl(member)).build();
    var stub = ClusterGrpc.newBlockingStub(cluster.client(0).channel());
    soon().until(() -> stub.memberAdd(request).hasMember());
    cluster.start(member);
    soon().until(() -> cluster.server(member).knowsAll() && cluster.server(0).knowsAll());
  }

  @ParameterizedTest(name = "after {0} more writes")
  @ValueSource(ints = {0, 30})
  void aMemberRestoredFromANewerRevisionThanTheMajorityStops(int writes) throws Exception {
    try (var cluster = new TestCluster(directory, 3)) {
      Path newer = restoreTheLastMemberFromANewerRevision(cluster);
      cluster.start(0);
      cluster.start(1);
      put(cluster, 1 + writes);

      for (int start = 0; start < 2; start++) {
        cluster.start(2);
        assertStops(cluster, 2, "this member was restored from revision 20");
      }

      assertThat(cluster.client(0).put("k", "v")).isEqualTo(5 + writes);

      cluster.stop(0);
      cluster.stop(1);
      for (int member = 0; member < 3; member++) {
        cluster.wipe(member);
        restore(newer, cluster.config(member));
      }
      assertThat(cluster.startAll().client(2).put("k", "v")).isEqualTo(21);
    }
  }

  @Test
  void aMemberRestoredFromANewerRevisionDoesNotOverwriteTheMajority() throws Exception {
    try (var cluster = new TestCluster(directory, 3);
        var log = new LogLines()) {
      var _ = restoreTheLastMemberFromANewerRevision(cluster);
      cluster.start(0);
      cluster.start(2);
      soon().until(() -> !log.containing("different states of revisions 3 and 20").isEmpty());

      cluster.start(1);

      assertStops(cluster, 2, "this member was restored from revision 20");
      assertThat(cluster.client(0).put("k", "v")).isEqualTo(4);
    }
  }

  /** Returns the snapshot of revision 20. The other members get revision 3. */
  private Path restoreTheLastMemberFromANewerRevision(TestCluster cluster) throws Exception {
    Path older = directory.resolve("older.db");
    Path newer = directory.resolve("newer.db");
    try (var source = new TestCluster(directory.resolve("source"), 1).startAll()) {
      put(source, 2);
      save(source.client(0), older);
      put(source, 17);
      save(source.client(0), newer);
    }
    restore(older, cluster.config(0));
    restore(older, cluster.config(1));
    restore(newer, cluster.config(2));
    return newer;
  }

  @ParameterizedTest
  @ValueSource(strings = {"user", "lease", "compaction"})
  void aMemberRestoredFromAnotherStateOfTheSameRevisionStops(String change) throws Exception {
    Path before = directory.resolve("before.db");
    Path after = directory.resolve("after.db");
    try (var source = new TestCluster(directory.resolve("source"), 1).startAll()) {
      var client = source.client(0);
      put(source, 3);
      save(client, before);
      switch (change) {
        case "user" -> {
          var user = AuthUserAddRequest.newBuilder().setName("root").setPassword("pw");
          var _ = AuthGrpc.newBlockingStub(client.channel()).userAdd(user.build());
        }
        case "lease" -> {
          var _ = client.leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build());
        }
        default -> client.compact(3);
      }
      save(client, after);
    }
    try (var cluster = new TestCluster(directory, 3)) {
      for (int member = 0; member < 3; member++) {
        restore(member < 2 ? after : before, cluster.config(member));
      }

      var _ = cluster.startAll();

      assertStops(cluster, 2, "were restored from different states of revision 4");
      assertThat(cluster.client(0).put("k", "v")).isEqualTo(5);
    }
  }

  /** Both histories begin with the same ids and, as a rule, the same terms. */
  @Test
  void recoveryDoesNotMixASurvivorWithAClusterThatStartedEmpty() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      put(cluster, 5);
      kill(cluster, 0, 1, 2);
      cluster.wipe(1);
      cluster.wipe(2);
      cluster.start(1);
      cluster.start(2);
      cluster.client(1).put("k", "new");
      kill(cluster, 1, 2);

      var tools = tools(cluster.config(0));
      try (var survivor = StoppedMember.open(tools, cluster.dataDir(0), Optional.empty());
          var empty = StoppedMember.open(tools, cluster.dataDir(1), Optional.empty())) {
        assertThatThrownBy(() -> Survivors.of(List.of(survivor, empty)))
            .hasMessageContaining("have diverged");
      }
    }
  }

  /** Without a leadership transfer, which would raise the term. */
  private static void kill(TestCluster cluster, int... members) {
    for (int member : members) {
      cluster.server(member).kill();
      cluster.stop(member);
    }
  }

  private static void assertStops(TestCluster cluster, int member, String reason)
      throws InterruptedException {
    var server = cluster.server(member);
    soon().until(() -> !server.isRunning());
    var stop = server.awaitTermination();
    assertThat(stop.exitCode()).isEqualTo(WRONG_DATA);
    assertThat(stop.toString()).contains(reason);
    cluster.stop(member);
    assertThat(cluster.home(member).resolve("EXCLUDED")).content().contains(reason);
  }

  private static KeelsonServer start(ServerConfig config) {
    try {
      return KeelsonServer.start(config);
    } catch (StartException e) {
      throw new IllegalStateException(e);
    }
  }

  private static ServerConfig withToken(ServerConfig config, String token) {
    var initial = config.initialCluster();
    return config.with(
        new ServerConfig.InitialCluster(
            initial.members(), initial.state(), token, initial.discovery()));
  }

  private static void put(TestCluster cluster, int count) {
    for (int number = 0; number < count; number++) {
      cluster.client(0).put("k" + number, "v");
    }
  }

  private static void awaitBackup(Path backups) {
    soon().until(() -> BackupPlaces.hasBackups(new BackupDirectory(new PosixDisk(), backups)));
  }

  private static void save(TestClient client, Path file) throws IOException {
    var messages =
        MaintenanceGrpc.newBlockingStub(client.channel())
            .snapshot(SnapshotRequest.getDefaultInstance());
    try (var out = Files.newOutputStream(file)) {
      while (messages.hasNext()) {
        messages.next().getBlob().writeTo(out);
      }
    }
  }

  private static StorageEnvironment tools(ServerConfig config) {
    var machine = Machine.own(config);
    return new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
  }

  private static void restore(Path backup, ServerConfig config) throws IOException {
    var _ =
        SnapshotRestore.run(tools(config), new SnapshotRestore.Source(backup, false, 0), config);
  }

  private static String health(TestCluster cluster, int member)
      throws IOException, InterruptedException {
    var uri = URI.create("http://127.0.0.1:" + cluster.clientPort(member) + "/health");
    try (var http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    }
  }
}
