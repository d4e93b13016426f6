package dev.keelson.system.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.member.testing.Program;
import dev.keelson.testing.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The server of a released commit, compiled from git with today's third-party libraries. */
final class ReleasedProgram {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));

  /** The script's exit code where the clone lacks the commit. */
  private static final int MISSING = 3;

  private ReleasedProgram() {}

  /** Compiles the release unless it is cached. Skips the test if the clone lacks the commit. */
  static Program of(Release release) {
    return new Program.Keelson(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx384m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // These shorten the start, as in Program.Keelson.
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:MetaspaceSize=96m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.library.path=" + ROOT.resolve("cli/target/dist/natives"),
            "-cp",
            classPath(release),
            "dev.keelson.cli.Main"));
  }

  private static String classPath(Release release) {
    var script = ROOT.resolve("tools/system-tests/scripts/released-classes.sh").toString();
    var builder =
        new ProcessBuilder(script, "program", release.commit())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("KEELSON_JAVA_HOME", System.getProperty("java.home"));
    try {
      Process process = builder.start();
      String classPath = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      int exitCode = process.waitFor();
      assumeTrue(exitCode != MISSING, "the clone lacks the release " + release);
      if (exitCode != 0) {
        throw new IllegalStateException(script + " exited with " + exitCode);
      }
      return classPath;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
