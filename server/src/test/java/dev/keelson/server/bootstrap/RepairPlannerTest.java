package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupCase.Flags;
import dev.keelson.server.bootstrap.StartupCase.Peers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepairPlannerTest {
  private final StartupCase start = new StartupCase("corrupt MEMBER", Flags.NEW, Peers.KNOW_A);

  @TempDir private Path root;

  @Test
  void fourthRepairWaitsForTheOperator() throws IOException, StartException {
    var disk = start.createDisk(root, 1);
    for (String name : List.of("member.lost", "member.lost.2", "member.lost.3")) {
      assertThat(start.decide(disk, root)).isInstanceOf(StartupPlan.Repair.class);
      Path copy = root.resolve("data").resolve(name);
      disk.createDirectories(copy);
      disk.plant(copy.resolve("CORRUPT"), new byte[0]);
    }

    assertThat(start.outcome(disk, root, () -> {}))
        .contains("exits with 72", "limit of 3 automatic repairs");
  }

  @Test
  void repairNeverFillsTheDisk() throws IOException {
    var disk = start.createDisk(root, 1);
    disk.limitTo(100 << 20);

    assertThat(start.outcome(disk, root, () -> {}))
        .contains("exits with 72", "bytes of disk space");
  }
}
