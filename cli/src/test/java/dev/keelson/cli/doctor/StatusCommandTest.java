package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
class StatusCommandTest {
  @Test
  void showsTheTermAndIndexOfAMemberWithoutALeader() {
    try (var cluster = EmbeddedCluster.start(3)) {
      String survivor = cluster.endpoints().getFirst();
      cluster.kill(1);
      cluster.kill(2);
      var environment = Map.of("ETCDCTL_ENDPOINTS", survivor);

      soon()
          .untilAsserted(
              () ->
                  assertThat(Run.of("status --command-timeout=30s", environment).said())
                      .containsPattern("no leader +3\\.\\S+ +\\S+ \\S*B +\\d+ +\\d+")
                      .containsPattern("no response: .*Connection refused"));
    }
  }

  /** A learner that rejoins is already running, so the message cannot say that it is stopped. */
  @Test
  void memberWithoutClientUrlsHasNotJoined() {
    try (var cluster = EmbeddedCluster.start(1);
        var peer = ReservedPort.any()) {
      var environment = Map.of("ETCDCTL_ENDPOINTS", cluster.endpoints().getFirst());
      String patient = " --dial-timeout=2m --command-timeout=2m";
      var added =
          Run.of("member add m2 --learner --peer-urls=" + peer.url() + patient, environment);
      assertThat(added.exitCode()).as(added.said()).isZero();

      assertThat(Run.of("status" + patient, environment).said())
          .contains("no response: it has not joined yet");
    }
  }

  @Test
  @Timeout(180)
  void withAUserItDoesNotWaitForAMemberThatIsDown() {
    try (var cluster = EmbeddedCluster.start(3)) {
      var environment = Map.of("ETCDCTL_ENDPOINTS", cluster.endpoints().getFirst());
      cluster.kill(2);

      // Without authentication, the cluster accepts any user. The command does not know that.
      var run = Run.of("status --user=ann:pw --dial-timeout=1h --command-timeout=1h", environment);

      assertThat(run.said()).contains(cluster.endpoints().get(2), "Connection refused");
      assertThat(run.exitCode()).isEqualTo(1);
    }
  }

  @Test
  @Timeout(180)
  void commandsAvoidAFirstEndpointThatNeverResponds() throws IOException {
    try (var cluster = EmbeddedCluster.start(1);
        var paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String both = "127.0.0.1:" + paused.getLocalPort() + "," + cluster.endpoints().getFirst();
      var environment = Map.of("ETCDCTL_ENDPOINTS", both);
      String patient = " --dial-timeout=1h --command-timeout=1h --keepalive-time=1h";

      assertThat(Run.of("put a value" + patient, environment).exitCode()).isZero();
      assertThat(Run.of("get a" + patient, environment).said()).contains("value");
    }
  }
}
