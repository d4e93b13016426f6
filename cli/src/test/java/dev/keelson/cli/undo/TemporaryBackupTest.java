package dev.keelson.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.server.backup.AgeKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands that decrypt a backup report if {@code TMPDIR} is unusable. */
@Tag("full")
class TemporaryBackupTest {
  @TempDir private Path directory;

  @Test
  void errorNamesTheDirectoryAndNotTheBackup() throws IOException {
    var key = AgeKey.generate(directory.resolve("key"));
    Path backups = directory.resolve("backups");
    Path unusable = Files.createFile(directory.resolve("file"));
    var builder =
        EmbeddedCluster.builder()
            .onDisk(directory.resolve("data"))
            .flag("backup-dir", backups.toString())
            .flag("backup-encrypt-to", key.publicKey());
    try (var store = new TestStore(builder, directory)) {
      store.awaitBackup(backups);
      store.put("/a", "v");
      store.compact(store.delete("/a"));
      var environment = new HashMap<>(store.environment());
      environment.put("TMPDIR", unusable.toString());

      for (String line : List.of("snapshot status backups", "undo 3 --yes")) {
        var command = KeelsonProcess.command((line + " --identity=key").split(" "));
        try (var process = KeelsonProcess.start(directory, environment, command)) {
          assertThat(process.awaitExit()).as(process.logText()).isOne();
          assertThat(process.logText())
              .contains("Error: failed to write a temporary file in " + unusable, "Set TMPDIR")
              .doesNotContain("cannot be read", "cannot be restored");
        }
      }
    }
  }
}
