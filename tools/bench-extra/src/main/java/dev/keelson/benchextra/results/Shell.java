package dev.keelson.benchextra.results;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs shell commands in the source tree. Their output goes to files in {@code logs}. */
record Shell(Path root, Path logs) {
  private static final int TIMEOUT_HOURS = 2;

  /** The end of a command. */
  record Exit(int code, String output) {}

  Exit run(String name, String command) throws IOException, InterruptedException {
    Path log = Files.createDirectories(logs).resolve(name + ".log");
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
    return new Exit(
        process.exitValue(), new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
  }

  /** The output of a command that must succeed. */
  String output(String command) throws IOException, InterruptedException {
    String name = "command-" + ProcessHandle.current().pid();
    var exit = run(name, command);
    Files.delete(logs.resolve(name + ".log"));
    if (exit.code != 0) {
      throw new IOException("'%s' failed: %s".formatted(command, exit.output.strip()));
    }
    return exit.output;
  }
}
