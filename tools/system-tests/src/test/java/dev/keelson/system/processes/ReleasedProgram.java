package dev.keelson.system.processes;

import dev.keelson.api.status.StatusCode;
import dev.keelson.member.testing.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The server of a released commit, compiled from git with today's third-party libraries. */
enum ReleasedProgram {
  FIRST("915c460"),
  LATEST("34c18d46");

  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));

  /** The script's exit code where the clone lacks the commit. */
  private static final int MISSING = 3;

  private final String commit;

  ReleasedProgram(String commit) {
    this.commit = commit;
  }

  /** Compiles the first release; empty if this clone lacks the commit. */
  static Optional<Program> compiled() {
    return FIRST.program();
  }

  /** Compiles this release; empty if this clone lacks the commit. */
  Optional<Program> program() {
    String others =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !Path.of(entry).startsWith(ROOT))
            .collect(Collectors.joining(File.pathSeparator, api() + File.pathSeparator, ""));
    if (!compile(others)) {
      return Optional.empty();
    }
    var java =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED"));
    Path classes = ROOT.resolve("target/released").resolve(commit);
    java.addAll(List.of("-cp", classes + File.pathSeparator + others, "dev.keelson.cli.Main"));
    return Optional.of(new Program.Keelson(java));
  }

  /** Supplies the protobuf classes that have not changed since the release. */
  private static Path api() {
    try {
      return Path.of(StatusCode.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private boolean compile(String others) {
    var script = ROOT.resolve("tools/system-tests/scripts/released-classes.sh").toString();
    var builder = new ProcessBuilder(script, commit, others).inheritIO();
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try {
      int exitCode = builder.start().waitFor();
      if (exitCode != 0 && exitCode != MISSING) {
        throw new IllegalStateException(script + " ended with " + exitCode);
      }
      return exitCode == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
