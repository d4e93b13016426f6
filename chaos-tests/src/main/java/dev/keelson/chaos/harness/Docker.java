package dev.keelson.chaos.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs docker, and other commands that cause faults in containers. */
final class Docker {
  private static final long ENDS_WITHIN_SECONDS = 120;

  private final Path directory;
  private final Map<String, String> environment;

  /**
   * @param directory where relative paths begin
   * @param environment variables for compose files; others with their prefix are not inherited
   */
  Docker(Path directory, Map<String, String> environment) {
    this.directory = directory;
    this.environment = Map.copyOf(environment);
  }

  /** The output of a docker command, without surrounding blanks. */
  String docker(String... arguments) {
    var command = new ArrayList<>(List.of("docker"));
    command.addAll(List.of(arguments));
    return run(command);
  }

  /** The output of a compose command, by whichever of its two programs is installed. */
  String compose(List<String> arguments) {
    var command = new ArrayList<String>();
    if (succeeds(List.of("docker", "compose", "version"))) {
      command.addAll(List.of("docker", "compose"));
    } else {
      command.add("docker-compose");
    }
    command.addAll(arguments);
    return run(command);
  }

  boolean succeeds(List<String> command) {
    try {
      run(command);
      return true;
    } catch (IllegalStateException | UncheckedIOException e) {
      return false;
    }
  }

  String run(List<String> command) {
    try {
      // To a file, so that a long output cannot block the command.
      Path output = Files.createTempFile("keelson-docker", ".out");
      try {
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("KEELSON_NET"));
        builder.environment().keySet().removeIf(key -> key.startsWith("KEELSON_PORT"));
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true).redirectOutput(output.toFile());
        Process process = builder.start();
        if (!process.waitFor(ENDS_WITHIN_SECONDS, TimeUnit.SECONDS)) {
          process.destroyForcibly();
          throw new IllegalStateException("timed out: " + command);
        }
        String printed = Files.readString(output, StandardCharsets.UTF_8).strip();
        if (process.exitValue() != 0) {
          throw new IllegalStateException(
              "%s exited with code %d: %s".formatted(command, process.exitValue(), printed));
        }
        return printed;
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
