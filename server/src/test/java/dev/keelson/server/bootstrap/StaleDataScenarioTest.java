package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.MemberStop;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that start on a directory that is not the one their cluster expects. */
@Tag("MB-stale")
@Timeout(400)
@Tag("full")
@Tag("safety")
class StaleDataScenarioTest {
  /** Long, so that a busy machine does not change the leader. */
  private static final String ELECTION = "--election-timeout=2000";

  @TempDir private Path directory;

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
  }

  private static void awaitVoters(TestCluster cluster, int asked, int count) {
    soon()
        .until(
            () -> cluster.client(asked).members(),
            all ->
                all.size() == count
                    && all.stream()
                        .noneMatch(one -> one.getIsLearner() || one.getName().isEmpty()));
  }

  private static long idOf(TestCluster cluster, int asked, int member) {
    return cluster.client(asked).members().stream()
        .filter(one -> one.getName().equals("m" + member))
        .mapToLong(Member::getID)
        .findFirst()
        .orElseThrow();
  }

  /** Starts the member, and returns the reason with which it stops. */
  private static String stopsWith(int exitCode, TestCluster cluster, int member)
      throws StartException, InterruptedException {
    cluster.start(member);
    soon().until(() -> !cluster.server(member).isRunning());
    var how = cluster.server(member).awaitTermination();
    cluster.stop(member);
    assertThat(how.exitCode()).as("%s", how).isEqualTo(exitCode);
    return ((MemberStop.Replaced) how).detail();
  }

  /** Starts the member as a supervisor would, until it votes under another id. */
  private static void heals(TestCluster cluster, int member, int asked) {
    long before = idOf(cluster, asked, member);
    soon().untilAsserted(() -> cluster.start(member));
    soon().until(() -> idOf(cluster, asked, member) != before);
    awaitVoters(cluster, asked, 3);
    soon().until(() -> cluster.client(member).get("k").equals("1"));
  }

  private static long replacements(TestCluster cluster, int member)
      throws IOException, InterruptedException {
    var uri = URI.create("http://127.0.0.1:" + cluster.clientPort(member) + "/metrics");
    try (var http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
          .body()
          .lines()
          .filter(line -> line.startsWith("keelson_member_replacements_total "))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
          .sum();
    }
  }

  /** The flags of the first member name no other, as with kubeadm. */
  @Test
  void founderSurvivesAnUnmountedVolumeASecondWipeAndTheVolumesReturn()
      throws StartException, IOException, InterruptedException {
    try (var cluster =
        new TestCluster(directory, 1, ELECTION, "--strict-reconfig-check=false").startAll()) {
      cluster.client(0).put("k", "1");
      for (int[] listed : List.of(new int[] {0}, new int[] {0, 1})) {
        int added = cluster.addPorts(listed);
        cluster.client(0).addMember(cluster.peerUrl(added), false);
        cluster.start(added);
        awaitVoters(cluster, 0, added + 1);
      }
      cluster.stop(0);
      var volume = Files.move(cluster.dataDir(0), directory.resolve("volume"));

      assertThat(stopsWith(1, cluster, 0)).contains("m0 started without the data that it had");
      heals(cluster, 0, 1);

      cluster.stop(0);
      cluster.wipe(0);
      assertThat(stopsWith(1, cluster, 0)).contains("m0 started without the data that it had");
      heals(cluster, 0, 1);

      long successor = idOf(cluster, 1, 0);
      cluster.stop(0);
      cluster.wipe(0);
      Files.move(volume, cluster.dataDir(0));
      Path earlier = Files.createDirectories(cluster.dataDir(0).resolve("member.lost/earlier"));
      assertThat(stopsWith(1, cluster, 0))
          .contains("was replaced automatically by " + Long.toHexString(successor));
      heals(cluster, 0, 1);

      assertThat(earlier).exists();
      assertThat(cluster.dataDir(0).resolve("member.lost.2/wal")).isNotEmptyDirectory();
      assertThat(replacements(cluster, 1) + replacements(cluster, 2)).isEqualTo(3);
    }
  }

  @Test
  void oldCopyRejoinsOnceTheOthersCanDoWithoutIt()
      throws StartException, IOException, InterruptedException {
    try (var cluster = new TestCluster(directory, 3, ELECTION).startAll()) {
      cluster.client(0).put("k", "1");
      awaitVoters(cluster, 0, 3);
      int leader = cluster.awaitLeader();
      int follower = (leader + 1) % 3;
      int third = (leader + 2) % 3;
      cluster.stop(follower);
      TestCluster.copy(cluster.dataDir(follower), directory.resolve("copy"));
      cluster.start(follower);
      cluster.client(leader).put("later", "1");
      soon().until(() -> cluster.client(follower).get("later").equals("1"));
      cluster.stop(follower);
      cluster.wipe(follower);
      Files.move(directory.resolve("copy"), cluster.dataDir(follower));

      assertThat(stopsWith(1, cluster, follower))
          .contains("is older than what it has acknowledged to m" + leader);

      cluster.stop(third);
      assertThatThrownBy(() -> cluster.start(follower))
          .hasMessageContaining("requires 2 other running voters");
      assertThat(cluster.home(follower).resolve("EXCLUDED")).content().contains("OLD_COPY");
      cluster.start(third);

      heals(cluster, follower, leader);
      assertThat(cluster.client(follower).get("later")).isEqualTo("1");
      assertThat(cluster.dataDir(follower).resolve("member.lost/wal")).isNotEmptyDirectory();
    }
  }

  @Test
  void onlyMemberWithAcknowledgedWritesSaysSoAndCanBeRecovered() throws Exception {
    try (var cluster = new TestCluster(directory, 3, "--election-timeout=1000").startAll()) {
      cluster.client(0).put("k", "1");
      awaitVoters(cluster, 0, 3);
      cluster.stop(1);
      TestCluster.copy(cluster.dataDir(1), directory.resolve("copy"));
      cluster.start(1);
      cluster.stop(2);
      soon().until(() -> cluster.client(0).put("acknowledged", "1") > 0);
      cluster.stop(1);
      cluster.stop(0);
      cluster.wipe(1);
      Files.move(directory.resolve("copy"), cluster.dataDir(1));
      cluster.start(1);
      cluster.start(2);
      for (int write = 0; write < 10; write++) {
        soon().until(() -> cluster.client(2).put("other", "1") > 0);
      }

      // The store may not have replayed the WAL yet.
      assertThat(stopsWith(72, cluster, 0))
          .contains("keep this member's data")
          .doesNotContain("revision");
      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("keep this member's data");

      cluster.stop(1);
      cluster.stop(2);
      var forced =
          ServerConfig.of(
              "--name=m0",
              "--data-dir=" + cluster.dataDir(0),
              "--listen-client-urls=http://127.0.0.1:" + cluster.clientPort(0),
              "--advertise-client-urls=http://127.0.0.1:" + cluster.clientPort(0),
              "--listen-peer-urls=" + cluster.peerUrl(0),
              "--initial-advertise-peer-urls=" + cluster.peerUrl(0),
              "--force-new-cluster");
      try (var _ = KeelsonServer.start(forced)) {
        soon().until(() -> cluster.client(0).get("acknowledged").equals("1"));
      }
      assertThat(cluster.home(0).resolve("EXCLUDED")).doesNotExist();
    }
  }
}
