package dev.keelson.server.bootstrap.restore;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inputs of {@link ForeignFilesFuzzer}: those that it begins with, and its smallest findings. */
class ForeignFilesTest {
  @TempDir private Path folder;

  @Test
  void soundFilesAreRestored() throws IOException {
    for (var input : ForeignFilesFuzzer.soundInputs().entrySet()) {
      Path own = Files.createDirectory(folder.resolve(input.getKey()));
      assertThatCode(() -> ForeignFiles.restore(input.getValue(), own))
          .as(input.getKey())
          .doesNotThrowAnyException();
    }
  }
}
