package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Tag("full")
class WorkspaceTest {
  @TempDir private Path parent;

  @Test
  void nothingIsLeftOnceItIsClosed() throws SuiteException, IOException {
    var workspace = Workspace.under(parent);
    Path directory = workspace.directory("members");
    // A shell that stays in front of what it has started.
    var shell = List.of("sh", "-c", "sleep 600; true");
    var process = workspace.start(shell, directory.resolve("log"));

    workspace.close();

    assertThat(process.isAlive()).isFalse();
    assertThat(process.descendants()).isEmpty();
    try (var left = Files.list(parent)) {
      assertThat(left).isEmpty();
    }
    assertThatExceptionOfType(SuiteException.class)
        .isThrownBy(() -> workspace.start(shell, directory.resolve("log")));
  }

  @Test
  void failedCommandIsReportedWithItsOwnOutput() throws SuiteException {
    try (var workspace = Workspace.under(parent)) {
      workspace.run("echo", List.of("earlier"));

      assertThatExceptionOfType(SuiteException.class)
          .isThrownBy(() -> workspace.run("echo refused; false", List.of("x")))
          .withMessage("'echo refused; false x' failed: refused");
    }
  }

  @Test
  void programThatIsNotThereIsNamed() throws SuiteException {
    try (var workspace = Workspace.under(parent)) {
      assertThatExceptionOfType(SuiteException.class)
          .isThrownBy(() -> Members.version(Store.peer("no-such-etcd"), workspace))
          .withMessageContaining("cannot run 'no-such-etcd'")
          .withMessageContaining("not found");
    }
  }

  @Test
  void eachStoreTellsItsOwnVersionAndCommit() throws SuiteException {
    try (var workspace = Workspace.under(parent)) {
      var etcd = new Store("etcd", "printf 'etcd 3\\nGit SHA: none\\n%s\\n'");
      var keelson = new Store("Keelson", "printf 'keelson 1\\ncommit 58635ef4\\n%s\\n'");

      assertThat(Members.version(etcd, workspace)).isEqualTo("etcd 3");
      assertThat(Members.version(keelson, workspace)).isEqualTo("keelson 1, commit 58635ef4");
    }
  }

  @Test
  void memberThatEndsAtOnceIsToldWithItsLastLines() throws SuiteException {
    try (var workspace = Workspace.under(parent)) {
      assertThatExceptionOfType(SuiteException.class)
          .isThrownBy(() -> Members.start(Store.peer("echo unknown flag; false"), workspace, 3))
          .withMessageContaining("echo exited during startup: unknown flag");
    }
  }
}
