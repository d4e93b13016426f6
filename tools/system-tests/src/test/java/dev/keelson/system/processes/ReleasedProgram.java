package dev.keelson.system.processes;

import dev.keelson.member.testing.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Members as the released commit has them, compiled from git with today's libraries of others. */
final class ReleasedProgram {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Path CLASSES = ROOT.resolve("target/released");

  /** The script's exit code where the clone lacks the commit. */
  private static final int MISSING = 3;

  private ReleasedProgram() {}

  /** Compiles it; empty if this clone lacks the commit. */
  static Optional<Program> compiled() {
    String others =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !Path.of(entry).startsWith(ROOT))
            .collect(Collectors.joining(File.pathSeparator));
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
    java.addAll(List.of("-cp", CLASSES + File.pathSeparator + others, "dev.keelson.cli.Main"));
    return Optional.of(new Program.Keelson(java));
  }

  private static FileChannel lockFile() throws IOException {
    Path file = Files.createDirectories(ROOT.resolve("target")).resolve("released.lock");
    return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private static boolean compile(String others) {
    var script = ROOT.resolve("tools/system-tests/scripts/released-classes.sh").toString();
    var builder = new ProcessBuilder(script, CLASSES.toString(), others, "programs").inheritIO();
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // Test classes in other JVMs compile into the same directory.
    try (var file = lockFile();
        var _ = file.lock()) {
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
