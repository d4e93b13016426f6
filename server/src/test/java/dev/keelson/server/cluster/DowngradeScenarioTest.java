package dev.keelson.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.DowngradeRequest;
import dev.keelson.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The version of a cluster goes back only with all members, and comes again. */
@Tag("UP-mixed")
@Timeout(300)
@Tag("full")
@Tag("safety")
class DowngradeScenarioTest {
  @TempDir private Path directory;

  @Test
  void aDowngradeWaitsForAMemberThatIsAway() throws StartException {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      awaitVersion(cluster, 0, "3.7.0");
      cluster.stop(2);

      assertThat(downgrade(cluster, DowngradeAction.VALIDATE, "3.6")).isEqualTo("3.7");
      assertThat(downgrade(cluster, DowngradeAction.ENABLE, "3.6")).isEqualTo("3.7");
      assertThatThrownBy(() -> downgrade(cluster, DowngradeAction.ENABLE, "3.6"))
          .hasMessage("FAILED_PRECONDITION: etcdserver: cluster has a downgrade job in progress");
      var waiting = cluster.client(0).status();
      assertThat(waiting.getDowngradeInfo().getEnabled()).isTrue();
      assertThat(waiting.getDowngradeInfo().getTargetVersion()).isEqualTo("3.6.0");
      assertThat(waiting.getStorageVersion()).isEqualTo("3.7.0");

      cluster.start(2);
      awaitVersion(cluster, 2, "3.6.0");
      cluster.stop(1);
      cluster.start(1);
      assertThat(cluster.client(1).status().getStorageVersion()).isEqualTo("3.6.0");

      assertThat(downgrade(cluster, DowngradeAction.CANCEL, "")).isEqualTo("3.6");
      awaitVersion(cluster, 1, "3.7.0");
      assertThat(downgrade(cluster, DowngradeAction.CANCEL, "")).isEqualTo("3.7");
    }
  }

  private static void awaitVersion(TestCluster cluster, int member, String version) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> cluster.client(member).status(), status -> speaks(status, version));
  }

  private static boolean speaks(StatusResponse status, String version) {
    return status.getStorageVersion().equals(version);
  }

  private static String downgrade(TestCluster cluster, DowngradeAction action, String version) {
    return MaintenanceGrpc.newBlockingStub(cluster.client(0).channel())
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .downgrade(DowngradeRequest.newBuilder().setAction(action).setVersion(version).build())
        .getVersion();
  }
}
