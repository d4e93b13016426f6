package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Alarms;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.ModelMember;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code migrate} with endpoints that an operator has mixed up. */
@Tag("full")
class MigrateEndpointsTest {
  @TempDir private Path folder;

  @Test
  void refusesToMigrateAClusterToItself() throws Exception {
    try (var only = new ModelMember(folder.resolve("only")).start()) {
      var environment = environment(only);
      String otherName = only.endpoint().replace("127.0.0.1", "localhost");
      String migrate = "migrate " + otherName + " --snapshot=" + folder.resolve("migrate.db");
      assertThat(Run.of("put a 1", environment).exitCode()).isZero();

      for (String mode : new String[] {" --cut-over", " --dry-run"}) {
        Run run = Run.of(migrate + mode, environment);
        assertThat(run.said()).contains("reach the same cluster");
        assertThat(run.exitCode()).isEqualTo(CtlException.FAILED);
      }
      assertThat(Run.of("put a 2", environment)).isEqualTo(new Run(0, "OK\n"));
    }
  }

  @Test
  void warnsThatWritersStoppedNeedsCutOver() throws Exception {
    try (var only = new ModelMember(folder.resolve("only")).start()) {
      String migrate =
          "migrate "
              + only.endpoint()
              + " --dry-run --writers-stopped --snapshot="
              + folder.resolve("migrate.db");
      String warning = "Warning: --writers-stopped has no effect without --cut-over";

      assertThat(Run.of(migrate, environment(only)).said()).startsWith(warning);
      assertThat(Run.of(migrate + " --cut-over", environment(only)).said()).doesNotContain(warning);
    }
  }

  @Test
  void namesBothClustersWhenItFindsTheCutOverComplete() throws Exception {
    try (var source = new ModelMember(folder.resolve("old")).start();
        var target = new ModelMember(folder.resolve("new"))) {
      var environment = environment(source);
      Path file = folder.resolve("migrate.db");
      String migrate = "migrate " + target.endpoint() + " --snapshot=" + file;
      assertThat(Run.of("put a 1", environment).exitCode()).isZero();
      assertThat(Run.of("snapshot save " + file, environment).exitCode()).isZero();
      assertThat(target.restore(file).exitCode()).isZero();
      var _ = target.start();
      var shell = Pasted.typing(folder, environment);
      Alarms.raise(target.endpoint());
      assertThat(shell.follow(shell.type(migrate + " --cut-over"), "alarm disarm"))
          .contains("CORRUPT");
      var cutOver = RunningCommand.start(environment, (migrate + " --cut-over").split(" ", -1));
      cutOver.awaitText("waiting until the old cluster is stopped");
      source.stop();
      assertThat(cutOver.awaitEnd().exitCode()).as(cutOver.said()).isZero();
      var _ = source.start();

      assertThat(Run.of(migrate, environment).said())
          .contains("the old cluster is still running")
          .contains("old cluster: " + source.endpoint() + "; new cluster: " + target.endpoint());
      assertThat(Run.of("put a 2", environment).said())
          .contains("etcdserver: corrupt cluster", "`keelson migrate`", "`keelson doctor`")
          .doesNotContain("may have been applied");
      assertThat(shell.run(Pasted.offered(shell.type("put a 2"), "doctor")).said())
          .contains("a migration has halted it");
    }
  }

  private static Map<String, String> environment(ModelMember member) {
    return Map.of(
        "KEELSON_ENDPOINTS",
        member.endpoint(),
        "ETCDCTL_DIAL_TIMEOUT",
        "60s",
        "ETCDCTL_COMMAND_TIMEOUT",
        "60s");
  }
}
