package dev.keelson.system.processes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.DowngradeRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Members of a release are replaced with this build one at a time, and then rolled back, while
 * clients write. If the clone lacks the released commit, the members are only restarted.
 */
@Tag("full")
class RollingUpgradeTest {
  private static final long WRITES_BETWEEN = 200;

  /**
   * On a busy machine a transfer of leadership takes time: the test only demands that no write
   * fails.
   */
  private static final String[] PATIENT = {"--heartbeat-interval=500", "--election-timeout=10000"};

  @Test
  @Tag("RF3")
  @Tag("UP-mixed")
  void noWriteFailsOfWhichAClientCannotTellWhetherItWasDone() {
    upgradeAndRollBack(ReleasedProgram.LATEST);
  }

  @Test
  @Tag("extended")
  @Tag("RF3")
  @Tag("UP-mixed")
  void firstReleaseUpgradesAndDowngradesWithoutIndefiniteWrites() {
    upgradeAndRollBack(ReleasedProgram.FIRST);
  }

  private static void upgradeAndRollBack(ReleasedProgram release) {
    var released = release.program().orElseGet(Programs::underTest);
    Clusters.with(
        released,
        3,
        cluster -> {
          var clients = new RollingClients(cluster.endpoints());
          try (clients) {
            for (boolean back : List.of(false, true)) {
              Program next = back ? released : Programs.underTest();
              // Only the first release has an older cluster version.
              if (back && release == ReleasedProgram.FIRST) {
                goBack(cluster);
              }
              for (MemberProcess member : cluster.members()) {
                clients.awaitMore(WRITES_BETWEEN);
                member.stop();
                clients.awaitMore(WRITES_BETWEEN);
                member.become(next);
                member.start();
                member.awaitServing();
              }
              clients.awaitMore(WRITES_BETWEEN);
              StoreCheck.hashesAgree(cluster);
            }
          }
          System.out.printf(
              "upgrade and back: puts=%d longest_pause_ms=%d not_sent=%d%n",
              clients.acknowledged.get(),
              clients.longestPauseNanos.get() / 1_000_000,
              clients.notSent.get());
          assertThat(clients.failures()).isEmpty();
          assertThat(handOvers(cluster)).as("leaders that handed over").isPositive();
        },
        PATIENT);
  }

  /** The steps of docs/operate/upgrade.md for data directories that this build has created. */
  @Test
  @Tag("extended")
  @Tag("UP-mixed")
  void membersCreatedByThisBuildDowngradeWithTheDataDirThatTheyLog() {
    var released = ReleasedProgram.compiled().orElseGet(Programs::underTest);
    Clusters.with(
        3,
        cluster -> {
          try (var clients = new RollingClients(cluster.endpoints())) {
            clients.awaitMore(WRITES_BETWEEN);
            goBack(cluster);
            for (MemberProcess member : cluster.members()) {
              var home = member.spec().dataDir().resolve("member");
              member.awaitLine("--data-dir=" + home);
              replace(member, released, home);
            }
            clients.awaitMore(WRITES_BETWEEN);
            var first = cluster.member(0);
            replace(
                first, Programs.underTest(), requireNonNull(first.spec().dataDir().getParent()));
            clients.awaitMore(WRITES_BETWEEN);
            StoreCheck.hashesAgree(cluster);
          }
        },
        PATIENT);
  }

  private static void replace(MemberProcess member, Program next, Path dataDir) {
    member.stop();
    member.respecify(member.spec().withDataDir(dataDir));
    member.become(next);
    member.start();
    member.awaitServing();
  }

  /** Older members may take part again once the cluster speaks their version. */
  private static void goBack(ProcessCluster cluster) {
    awaitVersion(cluster, "3.7.0");
    try (var store = Store.connect(cluster.endpoints().getFirst())) {
      var enable =
          DowngradeRequest.newBuilder()
              .setAction(DowngradeRequest.DowngradeAction.ENABLE)
              .setVersion("3.6");
      var _ = store.maintenance().downgrade(enable.build());
    }
    awaitVersion(cluster, "3.6.0");
  }

  private static void awaitVersion(ProcessCluster cluster, String version) {
    for (String endpoint : cluster.endpoints()) {
      try (var store = Store.connect(endpoint)) {
        await()
            .atMost(Clusters.PATIENCE)
            .ignoreExceptions()
            .until(() -> store.status().getStorageVersion(), version::equals);
      }
    }
  }

  private static long handOvers(ProcessCluster cluster) {
    return cluster.members().stream()
        .flatMap(member -> member.logText().lines())
        .filter(line -> line.matches(".*(handed over|transferred leadership) to=.*"))
        .count();
  }
}
