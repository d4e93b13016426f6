package dev.keelson.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.Finding;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.server.HangingDisk;
import dev.keelson.server.Machine;
import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.maintenance.space.DiskSpace;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members exchange their reports, act on the decision, and show it. */
@Tag("DK-policy")
@Tag("full")
@Tag("safety")
@Timeout(400)
class TwoFaultsScenarioTest {
  @TempDir private Path directory;
  private final List<HangingDisk> disks =
      IntStream.range(0, 3).mapToObj(_ -> new HangingDisk()).toList();
  private volatile int lowMember = -1;

  @Test
  void suspendedMemberResumesWhenAPeersWalHangs() throws StartException {
    try (var cluster = start(3)) {
      int leader = cluster.awaitLeader();
      int low = (leader + 1) % 3;
      int hung = (leader + 2) % 3;
      lowMember = low;
      soon(() -> assertThat(get(cluster, low, "/health")).contains("\"disk_full\""));

      String notReady = "keelson_member_not_ready{code=\"disk_full\"}";
      soon(() -> assertThat(Scrape.of(cluster.clientPort(low)).value(notReady)).isOne());

      disks.get(hung).hang();
      try {
        soon(() -> cluster.client(leader).put("during", "both faults"));
        soon(() -> assertThat(cluster.client(low).get("during")).isEqualTo("both faults"));
        soon(() -> assertThat(condition(cluster, hung, "wal_stalled")).isOne());
        assertThat(condition(cluster, low, "disk_low")).isOne();
      } finally {
        disks.get(hung).goOn();
      }

      soon(() -> assertThat(get(cluster, low, "/health")).contains("\"disk_full\""));
    }
  }

  @Test
  void soleVoterWithAHungWalKeepsLeadingButIsNotReady() throws StartException {
    try (var cluster = start(1)) {
      soon(() -> cluster.client(0).put("before", "1"));
      long term = cluster.server(0).status().term();

      disks.getFirst().hang();
      try {
        var _ =
            CompletableFuture.runAsync(
                () -> cluster.client(0).put("during", "1"), Thread::startVirtualThread);
        soon(() -> assertThat(get(cluster, 0, "/health")).contains("\"cannot_commit\""));
        assertThat(get(cluster, 0, "/health?serializable=true")).doesNotContain("cannot_commit");
        assertThat(get(cluster, 0, "/readyz")).contains("[-]progress failed");
        assertThat(condition(cluster, 0, "cannot_commit")).isOne();
        assertThat(cluster.client(0).get("before")).isEqualTo("1");
        var overview =
            InspectGrpc.newBlockingStub(cluster.client(0).channel())
                .cluster(ClusterRequest.getDefaultInstance());
        assertThat(overview.getVerdict().getSummary()).contains("the leader cannot commit");
        assertThat(overview.getMembers(0).getNotReady()).isNotEmpty();
        assertThat(overview.getFindingsList())
            .extracting(Finding::getProblem)
            .anyMatch(problem -> problem.startsWith("cannot commit, and writes fail"));
      } finally {
        disks.getFirst().goOn();
      }

      soon(() -> assertThat(get(cluster, 0, "/readyz")).isEqualTo("ok\n"));
      assertThat(cluster.server(0).status().term()).isEqualTo(term);
    }
  }

  private TestCluster start(int members) throws StartException {
    var cluster = new TestCluster(directory, members);
    for (int i = 0; i < members; i++) {
      int member = i;
      var usual = disks.get(member).machine(cluster.config(member));
      DiskSpace space =
          () ->
              List.of(
                  new DiskSpace.Volume(100L << 30, member == lowMember ? 900L << 20 : 50L << 30));
      cluster.start(
          member,
          new Machine(
              usual.tuning(),
              usual.workers(),
              usual.disk(),
              usual.engines(),
              space,
              usual.peers()));
    }
    return cluster;
  }

  private static double condition(TestCluster cluster, int member, String name) {
    return Scrape.of(cluster.clientPort(member))
        .value("keelson_member_condition{condition=\"%s\"}".formatted(name));
  }

  private static String get(TestCluster cluster, int member, String path) {
    var uri = URI.create("http://127.0.0.1:" + cluster.clientPort(member) + path);
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
          .join()
          .body();
    }
  }

  private static void soon(ThrowingRunnable assertion) {
    await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(assertion);
  }
}
