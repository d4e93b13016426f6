package dev.keelson.storage.mvcc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PinnedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksErrorsTest {
  @TempDir private Path directory;

  @Test
  void causeOfTheLastFailedCompactionIsReadFromTheLog() throws IOException {
    try (var store = PinnedDirectory.open(directory)) {
      assertThat(RocksErrors.loggedCause(store)).contains("see the file LOG");

      Files.writeString(
          directory.resolve("LOG"),
          """
          [WARN] Compaction error: IO error: Input/output error
          [WARN] Compaction error: IO error: No space left on device
          [WARN] Stalling writes
          """);

      assertThat(RocksErrors.loggedCause(store)).isEqualTo("IO error: No space left on device");
    }
  }
}
