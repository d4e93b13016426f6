package dev.keelson.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.cli.ctl.Pasted;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ReconcileProcessTest {
  /** Argo CD runs the hook before the first installation too. */
  @Test
  void hookSucceedsBeforeTheCertificatesExist(@TempDir Path directory) throws IOException {
    var variables = Map.of("ETCDCTL_CACERT", "ca", "ETCDCTL_CERT", "cert", "ETCDCTL_KEY", "key");
    var command =
        KeelsonProcess.command(
            "reconcile",
            "before",
            "--endpoints=https://127.0.3.10:1",
            "--peer-url=https://127.0.3.1{}:2",
            "--settings=" + FakeStatefulSet.settings(3, 0),
            "--applied=settings");
    try (var hook = KeelsonProcess.start(directory, variables, command)) {
      assertThat(hook.awaitExit()).as(hook::logText).isZero();
      assertThat(hook.logText()).contains("not installed yet");
    }
  }

  @Test
  void hooksExplainAWrongOrMissingPassword(@TempDir Path directory) throws IOException {
    String one = FakeStatefulSet.settings(1, 0);
    try (var set = new FakeStatefulSet(directory)) {
      set.apply(one);
      set.start(0);
      set.awaitHealthy(one);

      set.usePassword("");
      String refusal = set.hook("before", one, "0s", 1);
      assertThat(refusal).contains("Keep the auth.rbac values");

      // This upgrade may be the one that corrects the Secret.
      set.usePassword("wrong");
      assertThat(set.hook("before", one, "0s", 0)).contains("Warning");
      assertThat(set.hook("after", one, "0s", 1)).contains("not the password of root");

      Pasted.typing(
              directory, Map.of("ETCDCTL_COMMAND_TIMEOUT", "1m", "ETCDCTL_DIAL_TIMEOUT", "1m"))
          .withPassword(FakeStatefulSet.PASSWORD)
          .follow(refusal, "auth disable");
      set.usePassword("");
      assertThat(set.keys()).isEmpty();
    }
  }
}
