package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.ModelMember;
import dev.keelson.cli.ctl.Run;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands against Debian's etcd 3.4, and its data in Keelson. */
@Tag("full")
class OldEtcdTest {
  private final ReservedPort client = ReservedPort.any();
  private final ReservedPort peer = ReservedPort.any();
  @TempDir private Path folder;

  @BeforeEach
  void requireEtcd() {
    External.needsEtcd();
  }

  @AfterEach
  void releasePorts() {
    client.close();
    peer.close();
  }

  private TestProcess startEtcd() throws IOException {
    return RealEtcd.start(
        folder,
        List.of(
            "--data-dir=" + folder.resolve("etcd"),
            "--bcrypt-cost=4",
            "--listen-client-urls=" + client.url(),
            "--advertise-client-urls=" + client.url(),
            "--listen-peer-urls=" + peer.url(),
            "--initial-advertise-peer-urls=" + peer.url(),
            "--initial-cluster=default=" + peer.url()));
  }

  private static Run run(String endpoint, String line) {
    return Run.of(
        line + " --dial-timeout=60s --command-timeout=60s", Map.of("ETCDCTL_ENDPOINTS", endpoint));
  }

  private void succeeds(String line) {
    Run run = run(client.url(), line);
    assertThat(run.exitCode()).as(run.said()).isZero();
  }

  /** etcd 3.4 reports a watch's progress before it has sent the history. */
  @Test
  void undoNamesTheUnsupportedServerInsteadOfFindingNoChange() throws IOException {
    try (var _ = startEtcd()) {
      succeeds("put a 1");
      succeeds("del a");

      for (String undo : List.of("undo 3 --yes", "undo a --to=2 --yes")) {
        Run run = run(client.url(), undo);
        assertThat(run.said()).contains("undo needs a Keelson cluster");
        assertThat(run.exitCode()).isOne();
      }
    }
  }

  @Test
  @Tag("safety")
  void clusterIdIsCheckedBeforeTheLogin() throws Exception {
    try (var _ = startEtcd();
        var member = new ModelMember(folder.resolve("keelson"))) {
      succeeds("user add root:pw");
      succeeds("user grant-role root root");
      succeeds("auth enable");
      succeeds("endpoint status --cluster --user=root:pw");
      member.start("--advertise-client-urls=" + client.url());

      // etcd would reject this password.
      assertThat(run(member.endpoint(), "endpoint status --cluster --user=root:other").said())
          .contains("belongs to another cluster");
    }
  }

  @Test
  @Tag("safety")
  void longPasswordKeepsWorkingAfterARestore() throws Exception {
    String password = "0123456789abcdef".repeat(6);
    Path snapshot = folder.resolve("old.db");
    try (var _ = startEtcd()) {
      succeeds("user add root:" + password);
      succeeds("user grant-role root root");
      succeeds("auth enable");
      succeeds("snapshot save " + snapshot + " --user=root:" + password);
    }

    try (var member = new ModelMember(folder.resolve("keelson"))) {
      assertThat(member.restore(snapshot).exitCode()).isZero();
      String endpoint = member.start().endpoint();
      String root = " --user=root:" + password;

      assertThat(run(endpoint, "put a b" + root)).isEqualTo(new Run(0, "OK\n"));
      assertThat(run(endpoint, "put a b --user=root:" + password.substring(0, 71)).said())
          .contains("authentication failed");
      assertThat(run(endpoint, "user add app:" + password + root).said())
          .contains("password length exceeds 72 bytes");
    }
  }
}
