package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.FollowUp;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ./keelson} in a source tree in which nothing is built yet. */
class LauncherTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final String USAGE = "cli/src/main/resources/dev/keelson/cli/usage.txt";
  private static final List<String> SCRIPTS =
      List.of(
          "keelson",
          "tools/build/first-build.sh",
          "tools/build/machine.sh",
          "tools/build/jdk.sh",
          "tools/build/jdks.txt",
          "tools/build/run-tool",
          USAGE);

  @TempDir private Path scratch;
  private Path tree;

  @BeforeEach
  void copyWhatTheLauncherReads() throws IOException {
    tree = scratch.resolve("tree");
    for (String file : SCRIPTS) {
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
          .containsExactly("keelson: unknown command 'sevrer'; run ./keelson help for a list");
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
          .startsWith("keelson: required tools are missing:")
          .anyMatch(
              line -> line.contains("a JDK 25: KEELSON_JAVA_HOME=" + jre + " has no compiler"))
          .contains("  mvn: install Maven 3.10 or later");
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
          .contains("cannot write to " + tree.toRealPath());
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

  @ParameterizedTest
  @CsvSource({
    "simulate, tools/simulation, dev.keelson.simulation.Main simulate --help",
    "chaos, chaos-tests, dev.keelson.chaos.Main chaos --help",
    "example, examples, dev.keelson.examples.Main --help",
    "bench-clients, tools/bench-extra, dev.keelson.clientbench.Main --help",
    "bench-control-plane, tools/bench-extra, kubernetes.ControlPlaneBench --help"
  })
  void developerCommandsKeepTheirReleasedSpelling(String command, String module, String end)
      throws IOException, InterruptedException {
    Files.createFile(Files.createDirectories(tree.resolve("cli/target/dist")).resolve("complete"));
    Path built = Files.createDirectories(tree.resolve(module).resolve("target/quick"));
    Files.writeString(built.resolve("class-path"), "library.jar");
    var environment =
        Map.of("KEELSON_JAVA_HOME", FakeJdk.create(scratch.resolve("jdk")).toString());

    try (var keelson = launch(List.of(), environment, command, "--help")) {
      assertThat(keelson.awaitExit()).isZero();
      assertThat(String.join(" ", keelson.lines()))
          .contains("-Dkeelson.root=" + tree.toRealPath(), "library.jar")
          .endsWith(end);
    }
  }

  @Test
  void sourceCheckoutOffersItsOwnLauncher() throws IOException, InterruptedException {
    Path bin = Files.createDirectories(tree.resolve("cli/target/dist/bin"));
    Files.copy(ROOT.resolve("cli/src/main/dist/bin/keelson"), bin.resolve("keelson"));
    Files.createFile(bin.resolveSibling("complete"));
    Files.writeString(bin.resolveSibling("class-path"), "library.jar\n");
    var environment =
        Map.of("KEELSON_JAVA_HOME", FakeJdk.create(scratch.resolve("jdk")).toString());

    try (var keelson = KeelsonProcess.start(tree, environment, List.of("./keelson", "undo"))) {
      assertThat(keelson.awaitExit()).as(keelson::logText).isZero();
      assertThat(keelson.lines()).contains("-Dkeelson.command=./keelson");
    }
    System.setProperty("keelson.command", "./keelson");
    try {
      assertThat(FollowUp.NONE.in("Run `keelson log`")).isEqualTo("Run `./keelson log`");
    } finally {
      System.clearProperty("keelson.command");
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
