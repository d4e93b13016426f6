package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupTest {
  @TempDir private Path mount;

  @Test
  void version1UsesTheCgroupOfTheProcess() throws IOException {
    Path own = Files.createDirectories(mount.resolve("memory/job"));

    assertThat(Cgroup.parent(mount, List.of("0::/other", "4:memory:/job"))).isEqualTo(own);
  }

  @Test
  void version2UsesTheNearestCgroupThatEnablesTheController() throws IOException {
    Path own = Files.createDirectories(mount.resolve("user.slice/shell.scope"));
    Files.writeString(own.resolve("cgroup.subtree_control"), "\n");
    Files.writeString(own.resolveSibling("cgroup.subtree_control"), "cpu memory pids\n");

    assertThat(Cgroup.parent(mount, List.of("0::/user.slice/shell.scope")))
        .isEqualTo(own.getParent());
  }
}
