package dev.keelson.cli.undo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code del} and {@code undo} on a terminal, which the program {@code script} provides. */
@EnabledOnOs(OS.LINUX)
@Timeout(600)
@Tag("full")
@Tag("safety")
class UndoTerminalTest {
  private static final Path SCRIPT = Path.of("/usr/bin/script");

  @TempDir private Path directory;

  @Test
  void delPrintsTheCommandThatAsksAndUndoes() throws Exception {
    assumeTrue(Files.isExecutable(SCRIPT), "needs script from util-linux");
    try (var store = new TestStore(EmbeddedCluster.builder(), directory)) {
      String endpoints = " --endpoints=" + store.cluster.endpoint(0);
      store.put("/a/1", "v");
      store.put("/b/1", "v");
      store.put("/c/1", "v");

      String deleted = onTerminal("del --prefix /a/" + endpoints, "");
      assertThat(deleted).isEqualTo("1\nTo undo this delete: keelson undo 5" + endpoints + "\n");
      assertThat(onTerminal("etcdctl del --prefix /b/" + endpoints, "")).isEqualTo("1\n");
      assertThat(store.run("del --prefix /c/").said()).isEqualTo("1\n");

      assertThat(onTerminal("undo 5" + endpoints, "\n"))
          .contains("Restore 1 key:\n  /a/1\n", "[y/N]", "Canceled: nothing was changed.");
      assertThat(store.values("/")).isEmpty();
      String undo = Pasted.offered(deleted, "undo").substring("keelson ".length());
      assertThat(onTerminal(undo, "y\n")).contains("Done: 1 key restored.");
      assertThat(store.values("/")).containsOnlyKeys("/a/1");
    }
  }

  private static String onTerminal(String line, String typed)
      throws IOException, InterruptedException {
    String command =
        KeelsonProcess.command((line + " --command-timeout=2m --dial-timeout=2m").split(" "))
            .stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    var process = new ProcessBuilder(SCRIPT.toString(), "-qec", command, "/dev/null").start();
    try (var keyboard = process.getOutputStream()) {
      keyboard.write(typed.getBytes(UTF_8));
      keyboard.flush();
      return new String(process.getInputStream().readAllBytes(), UTF_8).replace("\r", "");
    } finally {
      int _ = process.waitFor();
    }
  }
}
