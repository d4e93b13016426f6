package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.MemberUpdateRequest;
import dev.keelson.etcd.Samples;
import dev.keelson.server.EtcdFlags;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Data directories that start under another name or at another address. */
@Tag("full")
@Timeout(600)
class RelocationScenarioTest {
  @TempDir private Path directory;
  private final EtcdFlags here = new EtcdFlags();
  private final EtcdFlags there = new EtcdFlags();

  @AfterEach
  void releasePorts() {
    here.close();
    there.close();
  }

  @Test
  void aMemberRestoredWithoutFlagsTakesItsRealNameAndUrlSoThatOthersJoin() throws Exception {
    Path restored = restore(directory.resolve("restored"));

    try (var first = here.start("node1", restored);
        var client = new TestClient(here.clientPort())) {
      assertThat(first.awaitPublished()).isTrue();
      assertThat(client.members().getFirst().getName()).isEqualTo("node1");
      assertThat(client.members().getFirst().getPeerURLsList()).containsExactly(here.peerUrl());

      var _ = client.addMember(there.peerUrl(), false);
      String both =
          "--initial-cluster=node1=%s,node2=%s".formatted(here.peerUrl(), there.peerUrl());
      try (var second =
              there.start(
                  "node2", directory.resolve("new"), both, "--initial-cluster-state=existing");
          var joined = new TestClient(there.clientPort())) {
        assertThat(second.awaitPublished()).isTrue();
        assertThat(joined.put("k", "v")).isEqualTo(4);
      }
    }
  }

  @Test
  void aMemberRestoredAloneDoesNotSplitFromItsRunningCluster() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      var _ = cluster.client(0).put("k", "v");
      cluster.stop(0);
      cluster.wipe(0);
      Path restored = restore(cluster.dataDir(0));
      String[] firstNode = {
        "--listen-peer-urls=" + cluster.peerUrl(0),
        "--initial-advertise-peer-urls=" + cluster.peerUrl(0)
      };

      assertThatThrownBy(() -> cluster.start(0))
          .as("the flags list the peers")
          .isInstanceOf(StartException.class)
          .hasMessageContaining("there would be two separate clusters");
      assertThatThrownBy(() -> here.start("m0", restored, firstNode).close())
          .as("the peers call this address")
          .hasMessageContaining("there would be two separate clusters");

      cluster.wipe(0);
      var _ = restore(restored, "--name=m0", firstNode[1]);
      assertThatThrownBy(() -> cluster.start(0))
          .as("restored with its own name and URL")
          .hasMessageContaining("there would be two separate clusters");

      try (var forced = here.start("m0", restored, "--force-new-cluster")) {
        assertThat(forced.awaitPublished()).isTrue();
      }
    }
  }

  @Test
  void membersThatWereEachRestoredAloneDoNotStartAsSeparateClusters() throws Exception {
    String both = "--initial-cluster=a=%s,b=%s".formatted(here.peerUrl(), there.peerUrl());
    Path second = restore(directory.resolve("b"));

    try (var first = here.start("a", restore(directory.resolve("a")), both)) {
      assertThat(first.awaitPublished()).isTrue();
      assertThatThrownBy(() -> there.start("b", second, both).close())
          .hasMessageContaining("the member at " + here.peerUrl() + " is running");
    }
  }

  @Test
  void aCopyReplacesItsOriginalButNeverRunsAtTheSameTime() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll();
        var moved = new TestClient(here.clientPort())) {
      var _ = cluster.client(0).put("k", "v");
      long id = cluster.client(0).status().getHeader().getMemberId();
      cluster.stop(0);
      Path early = TestCluster.copy(cluster.dataDir(0), directory.resolve("early"));
      cluster.start(0);

      for (String name : List.of("m0", "other")) {
        assertThatThrownBy(() -> here.start(name, early).close())
            .hasMessageContaining("which is running at " + cluster.peerUrl(0));
      }

      cluster.stop(0);
      Path copy = TestCluster.copy(cluster.dataDir(0), directory.resolve("copy"));
      try (var server = here.start("other", copy)) {
        var _ = cluster.client(1).put("k", "later");
        var update = MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(here.peerUrl());
        var _ = cluster.client(1).cluster().memberUpdate(update.build());

        assertThat(server.awaitPublished()).isTrue();
        assertThat(moved.get("k")).isEqualTo("later");
        assertThat(moved.members())
            .extracting(member -> member.getName())
            .containsExactlyInAnyOrder("other", "m1", "m2");
      }
    }
  }

  @Test
  void aForcedCopyContinuesAloneAtItsNewAddress() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      var _ = cluster.client(0).put("k", "v");
      cluster.stop(0);
      Path copy = TestCluster.copy(cluster.dataDir(0), directory.resolve("copy"));
      cluster.start(0);

      try (var server = here.start("m1", copy, "--force-new-cluster");
          var client = new TestClient(here.clientPort())) {
        assertThat(server.awaitPublished()).isTrue();
        var _ = client.put("k", "separate");
        assertThat(client.members()).hasSize(1);
        assertThat(client.members().getFirst().getPeerURLsList()).containsExactly(here.peerUrl());
      }
      assertThat(cluster.client(0).get("k")).isEqualTo("v");
    }
  }

  @Test
  void aRestartKeepsThePeerUrlThatAnOperatorSet() throws Exception {
    Path data = directory.resolve("data");
    try (var server = here.start("a", data);
        var client = new TestClient(here.clientPort())) {
      assertThat(server.awaitPublished()).isTrue();
      var update =
          MemberUpdateRequest.newBuilder().setID(server.status().id()).addPeerURLs(there.peerUrl());
      var _ = client.cluster().memberUpdate(update.build());
    }

    try (var server = here.start("a", data);
        var client = new TestClient(here.clientPort())) {
      assertThat(server.awaitPublished()).isTrue();
      assertThat(client.members().getFirst().getPeerURLsList()).containsExactly(there.peerUrl());
    }
  }

  private Path restore(Path dataDir, String... flags) throws Exception {
    var all = new ArrayList<>(List.of(flags));
    all.add("--data-dir=" + dataDir);
    var config = ServerConfig.of(all.toArray(String[]::new));
    var machine = Machine.own(config);
    var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
    Path snapshot = Samples.snapshot("tiny", Files.createTempDirectory(directory, "s"));
    var _ = SnapshotRestore.run(tools, new SnapshotRestore.Source(snapshot, false, 0), config);
    return dataDir;
  }
}
