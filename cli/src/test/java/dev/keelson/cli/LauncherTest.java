package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher in a source tree in which nothing is built yet. */
class LauncherTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final String USAGE = "cli/src/main/resources/dev/keelson/cli/usage.txt";

  @TempDir private Path scratch;
  private Path tree;

  @BeforeEach
  void copyWhatTheLauncherReads() throws IOException {
    tree = scratch.resolve("tree");
    for (String file : List.of("keelson", "tools/build/machine.sh", USAGE)) {
      Path copy = tree.resolve(file);
      Files.createDirectories(copy.getParent());
      Files.copy(ROOT.resolve(file), copy);
    }
  }

  @Test
  void helpNeedsNoBuild() throws IOException, InterruptedException {
    try (var keelson = launch(List.of(), Map.of(), "help")) {
      assertThat(keelson.awaitExit()).isZero();
      assertThat(keelson.lines()).contains("Usage: keelson COMMAND [options]");
    }
    assertThat(tree.resolve("target")).doesNotExist();
  }

  @Test
  void aMistypedCommandIsRefusedWithoutABuild() throws IOException, InterruptedException {
    try (var keelson = launch(List.of(), Map.of(), "sevrer")) {
      assertThat(keelson.awaitExit()).isEqualTo(2);
      assertThat(keelson.lines())
          .containsExactly("keelson: unknown command 'sevrer'; ./keelson help lists them");
    }
  }

  @Test
  void allThatIsMissingIsToldAtOnce() throws IOException, InterruptedException {
    Path bin = Files.createDirectories(scratch.resolve("bin"));
    for (String tool : List.of("bash", "cat", "dirname", "readlink", "grep", "id", "mkdir")) {
      Files.createSymbolicLink(bin.resolve(tool), Path.of("/usr/bin", tool));
    }
    // A JRE is no JDK: it has the release file, but no compiler.
    Path jre = scratch.resolve("jre");
    Files.createDirectories(jre.resolve("bin"));
    Files.writeString(jre.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
    Files.createSymbolicLink(jre.resolve("bin/java"), Path.of("/bin/true"));
    var environment = Map.of("PATH", bin.toString(), "KEELSON_JAVA_HOME", jre.toString());
    try (var keelson = launch(List.of(), environment, "up", "--no-install")) {
      assertThat(keelson.awaitExit()).isEqualTo(1);
      assertThat(keelson.lines())
          .startsWith("keelson: missing on this machine:")
          .anyMatch(line -> line.contains("a JDK 25: apt-get install openjdk-25-jdk-headless"))
          .contains("  mvn: apt-get install maven");
    }
  }

  @Test
  void aTreeThatOneMayNotWriteIsOneLine() throws IOException, InterruptedException {
    Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(tree, PosixFilePermissions.fromString("r-xr-xr-x"));
    boolean root = "root".equals(System.getProperty("user.name"));
    var nobody =
        root
            ? List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
            : List.<String>of();
    try (var keelson = launch(nobody, Map.of(), "up")) {
      assertThat(keelson.awaitExit()).isEqualTo(1);
      assertThat(keelson.lines())
          .singleElement()
          .asString()
          .contains("may not write to " + tree.toRealPath());
    } finally {
      Files.setPosixFilePermissions(tree, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  @Test
  void aServiceWithoutAHomeIsServed() throws IOException, InterruptedException {
    try (var keelson = launch(List.of("env", "-u", "HOME", "-u", "JAVA_HOME"), Map.of(), "help")) {
      assertThat(keelson.awaitExit()).isZero();
    }
  }

  private TestProcess launch(List<String> before, Map<String, String> environment, String... args)
      throws IOException {
    var command = new ArrayList<>(before);
    command.add(tree.resolve("keelson").toString());
    command.addAll(List.of(args));
    return KeelsonProcess.start(scratch, environment, command);
  }
}
