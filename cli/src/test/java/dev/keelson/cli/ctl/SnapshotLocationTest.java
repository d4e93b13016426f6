package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.net.ReservedPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The snapshot commands explain what is wrong with a location. */
class SnapshotLocationTest {
  @TempDir private Path folder;

  private static Run snapshot(String command, String location) {
    try (var port = ReservedPort.any()) {
      return Run.of(
          List.of("snapshot", command, location), "", Map.of("ETCDCTL_ENDPOINTS", port.endpoint()));
    }
  }

  @Test
  void saveRefusesADirectoryThatDoesNotExistYet() {
    String name = folder.resolve("new") + "/";

    assertThat(snapshot("save", name))
        .isEqualTo(
            new Run(
                5,
                "Error: could not save the snapshot as "
                    + name
                    + ": a file name must not end with a slash\n"));
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void saveRefusesABucket() {
    var run = snapshot("save", "s3://backups/one.db");

    assertThat(run.exitCode()).isEqualTo(5);
    assertThat(run.said()).contains("s3://backups/one.db: only local files are supported");
  }

  @Test
  void anInvalidBucketNameIsExplained() {
    var run = snapshot("verify", "s3://My_Backups/prod");

    assertThat(run.exitCode()).isEqualTo(128);
    assertThat(run.said()).contains("3 to 63 lower-case letters, digits, dots or hyphens");
  }

  @Test
  void aDirectoryWithoutBackupsIsExplained() {
    for (String command : List.of("status", "verify")) {
      var run = snapshot(command, folder.toString());

      assertThat(run.exitCode()).isEqualTo(1);
      assertThat(run.said())
          .contains("there are no backups in " + folder, "keelson-*.db", "name the file");
    }
  }
}
