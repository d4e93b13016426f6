package dev.keelson.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.bootstrap.ListenFailure;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
@Tag("safety")
class KeelsonServerScenarioTest {
  @TempDir private Path directory;

  @Test
  @Tag("M8")
  void aRestartedMemberHasEveryAcknowledgedWriteWithItsRevision() throws StartException {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      long first = cluster.client(0).put("a", "1");
      long second = cluster.client(0).put("b", "2");
      cluster.stop(0);
      cluster.start(0);

      var kv = cluster.client(0).range("a", false);
      assertThat(kv.getKvs(0).getModRevision()).isEqualTo(first);
      assertThat(kv.getHeader().getRevision()).isEqualTo(second);
      assertThat(cluster.client(0).get("b")).isEqualTo("2");
    }
  }

  @Test
  @Tag("R16")
  void aWriteThroughOneMemberIsReadThroughEveryOther() throws StartException {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      for (int member = 0; member < 3; member++) {
        cluster.client(member).put("k", "from " + member);
        for (int reader = 0; reader < 3; reader++) {
          assertThat(cluster.client(reader).get("k")).isEqualTo("from " + member);
        }
      }
    }
  }

  @Test
  void aMemberThatTheLogNoLongerReachesCatchesUpByASnapshot() throws StartException {
    String[] smallLog = {
      "--snapshot-count", "50", "--snapshot-catchup-entries", "10", "--wal-segment-bytes", "1048576"
    };
    try (var cluster = new TestCluster(directory, 3, smallLog).startAll()) {
      cluster.client(0).put("before", "1");
      int away = cluster.client(1).isLeader() ? 2 : 1;
      int stays = 3 - away;
      cluster.stop(away);
      var value = "x".repeat(10_000);
      for (int i = 0; i < 300; i++) {
        cluster.client(0).put("key-" + i, value);
      }
      awaitRelease(cluster, 0);
      awaitRelease(cluster, stays);
      cluster.start(away);

      Awaitility.await()
          .ignoreExceptions()
          .until(() -> cluster.client(away).range("key-299", true).getCount() == 1);
      long revision = cluster.client(0).put("after", "1");
      assertThat(cluster.client(away).get("after")).isEqualTo("1");
      assertThat(cluster.client(away).hash(revision).getHash())
          .isEqualTo(cluster.client(0).hash(revision).getHash());
      // Another leader may have begun anew: then it is a later one.
      Awaitility.await()
          .untilAsserted(
              () -> {
                assertThat(cluster.home(away).resolve("state/store-1")).doesNotExist();
                assertThat(cluster.home(away).resolve("INSTALLING")).doesNotExist();
              });
    }
  }

  /** The first segment of the log is gone, so that only a snapshot helps who was away. */
  private static void awaitRelease(TestCluster cluster, int member) {
    var log = cluster.home(member).resolve("wal");
    Awaitility.await()
        .until(
            () -> {
              try (var files = Files.list(log)) {
                return files.noneMatch(
                    file -> file.getFileName().toString().endsWith("-0000000000000001.wal"));
              }
            });
  }

  /** Its clients go on elsewhere. */
  @Test
  @Tag("OP11")
  void aMemberThatStopsEndsItsWatchesAsUnavailable() throws StartException {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var watch = WatchClient.open(cluster.client(0).channel(), "a", 0);
      Awaitility.await().until(watch::isCreated);

      cluster.stop(0);

      Awaitility.await().until(() -> watch.end().isPresent());
      assertThat(watch.end().orElseThrow().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }
  }

  @Test
  void aSecondMemberOnTheSameDirectoryIsRefused() throws StartException {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      assertThatThrownBy(() -> KeelsonServer.start(cluster.config(0)))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("in use by another process");
      assertThat(cluster.client(0).put("a", "1")).isEqualTo(2);
    }
  }

  /** A cluster of one gives its member the same id each time, so that the log would be believed. */
  @Test
  void aSecondMemberOnTheSameLogIsRefused() throws StartException {
    var log = "--wal-dir=" + directory.resolve("log");
    try (var first = new TestCluster(directory.resolve("a"), 1, log).startAll();
        var second = new TestCluster(directory.resolve("b"), 1, log)) {
      assertThatThrownBy(() -> KeelsonServer.start(second.config(0)))
          .isInstanceOf(StartException.class)
          .hasMessageContaining(directory.resolve("log") + " is in use by another process");
      assertThat(first.client(0).put("a", "1")).isEqualTo(2);
    }
  }

  @ParameterizedTest(name = "--{0}")
  @ValueSource(
      strings = {
        "listen-client-urls",
        "listen-peer-urls",
        "listen-client-http-urls",
        "listen-metrics-urls"
      })
  void aPortThatIsTakenIsNamed(String flag) throws IOException, ConfigException {
    try (var taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      var config =
          ServerConfig.of(
              "--data-dir=" + directory.resolve("a"),
              "--advertise-client-urls=http://127.0.0.1:2379",
              "--listen-%s-urls=http://127.0.0.1:0"
                  .formatted(flag.equals("listen-peer-urls") ? "client" : "peer"),
              "--listen-%s-urls=http://127.0.0.1:0"
                  .formatted(
                      flag.contains("-client-") && !flag.contains("http") ? "metrics" : "client"),
              "--%s=http://127.0.0.1:%d".formatted(flag, taken.getLocalPort()));

      assertThatThrownBy(() -> KeelsonServer.start(config))
          .isInstanceOf(StartException.class)
          .hasMessage(
              ("--%s=http://127.0.0.1:%d: the port is already in use; stop the process that"
                      + " uses it, or choose another port")
                  .formatted(flag, taken.getLocalPort()));
    }
  }

  @Test
  void anotherReasonNotToListenIsTold() throws ConfigException {
    var urls = ServerConfig.of().listeners().listenPeerUrls();
    var failure =
        new IOException("Failed to bind to a", new IOException("Cannot assign requested address"));

    assertThat(ListenFailure.of("listen-peer-urls", urls, failure))
        .hasMessage("--listen-peer-urls: Failed to bind to a: Cannot assign requested address");
  }

  /** An installer keeps its own files there. */
  @Test
  void filesBesideThoseOfTheMemberAreLeftAlone() throws IOException, StartException {
    try (var cluster = new TestCluster(directory, 1)) {
      Files.createDirectories(cluster.dataDir(0).resolve("lost+found"));
      Files.writeString(cluster.dataDir(0).resolve("config"), "mine");

      cluster.start(0);
      cluster.stop(0);
      cluster.start(0);

      assertThat(cluster.dataDir(0).toFile().list())
          .containsExactlyInAnyOrder("lost+found", "config", "member");
      assertThat(cluster.dataDir(0).resolve("config")).hasContent("mine");
      assertThat(cluster.dataDir(0).resolve("member/wal")).isNotEmptyDirectory();
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "member/notes.txt, contains 'notes.txt' and is not a Keelson data directory",
    "member/snap/db, not an etcd database",
    "state/store-1/CURRENT, contains 'state' and is not a Keelson data directory",
    "wal/1.wal, contains 'wal' and is not a Keelson data directory"
  })
  void dataThatIsNotTheMembersIsRefusedAndLeftAlone(String name, String reason) throws IOException {
    try (var cluster = new TestCluster(directory, 1)) {
      Path file = cluster.dataDir(0).resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, "mine");

      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(StartException.class)
          .hasMessageContaining(reason);
      try (var files = Files.walk(cluster.dataDir(0))) {
        assertThat(files.filter(Files::isRegularFile)).containsExactly(file);
      }
    }
  }

  @Test
  void theDirectoryOfAnotherMemberIsRefused() throws StartException, IOException {
    try (var cluster = new TestCluster(directory, 2)) {
      cluster.start(0);
      cluster.stop(0);
      Files.move(cluster.dataDir(0), cluster.dataDir(1));

      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("belongs to member 'm0'")
          .hasMessageContaining("configured as 'm1'");
    }
  }

  @Test
  void aBusyClientPortIsOneClearLineAndTheDirectoryStaysUsable()
      throws IOException, StartException {
    try (var cluster = new TestCluster(directory, 1)) {
      var loopback = InetAddress.getLoopbackAddress();
      try (var busy = new ServerSocket(cluster.clientPort(0), 1, loopback)) {
        assertThat(busy.isBound()).isTrue();
        assertThatThrownBy(() -> cluster.start(0))
            .isInstanceOf(StartException.class)
            .hasMessageContaining("--listen-client-urls")
            .hasMessageContaining(String.valueOf(cluster.clientPort(0)));
      }
      cluster.start(0);
      assertThat(cluster.client(0).put("a", "1")).isEqualTo(2);
    }
  }

  @Test
  void aLogThatWasLostUnderTheStoreIsRefused() throws IOException, StartException {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      cluster.client(0).put("a", "1");
      cluster.stop(0);
      deleteTree(cluster.home(0).resolve("wal"));

      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("lost or replaced");
    }
  }

  private static void deleteTree(Path tree) throws IOException {
    try (var files = Files.list(tree)) {
      for (var file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(tree);
  }
}
