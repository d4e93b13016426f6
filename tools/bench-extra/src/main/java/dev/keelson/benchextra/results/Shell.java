package dev.keelson.benchextra.results;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs shell commands in the source tree. */
record Shell(Path root) {
  private static final int TIMEOUT_HOURS = 2;

  /** The output of a command that must succeed. */
  String output(String command) throws IOException, InterruptedException {
    Path log = Files.createTempFile("keelson-results-", ".log");
    log.toFile().deleteOnExit();
    var process =
        new ProcessBuilder("sh", "-c", command)
            .directory(root.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (!process.waitFor(TIMEOUT_HOURS, TimeUnit.HOURS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw new IOException("'%s' timed out after %d hours".formatted(command, TIMEOUT_HOURS));
    }
    String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    if (process.exitValue() != 0) {
      throw new IOException("'%s' failed: %s".formatted(command, output.strip()));
    }
    return output;
  }
}
