package dev.keelson.examples.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Programs and files that end with the example. */
class ScratchTest {
  private static final Path SHELL = Path.of("/bin/sh");

  @Test
  void nothingIsLeftOfIt() throws IOException {
    var scratch = Scratch.create();
    scratch.start(SHELL, List.of("-c", "echo $$ >pid.new; mv pid.new pid; exec sleep 600"));
    Path file = scratch.directory().resolve("pid");
    await().until(() -> Files.exists(file));
    long program = Long.parseLong(Files.readString(file).strip());
    assertThat(ProcessHandle.of(program)).isPresent();

    scratch.close();

    assertThat(ProcessHandle.of(program).filter(ProcessHandle::isAlive)).isEmpty();
    assertThat(scratch.directory()).doesNotExist();
  }

  @Test
  void itTellsWhyAProgramHasEnded() throws IOException {
    try (var scratch = Scratch.create()) {
      assertThat(scratch.ended()).isEmpty();
      scratch.start(SHELL, List.of("-c", "echo beginning; echo the port is taken; exit 1"));

      await().until(() -> scratch.ended().isPresent());

      assertThat(scratch.ended()).contains("sh exited: the port is taken");
    }
  }
}
