package dev.keelson.system.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The result of {@code mvn package}, with its launcher. */
@Timeout(900)
@Tag("full")
class DistributionTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Path DIST = ROOT.resolve("cli/target/dist");
  private static final Map<String, String> THIS_JDK =
      Map.of("KEELSON_JAVA_HOME", System.getProperty("java.home"));

  @TempDir private Path scratch;

  @Test
  void theLauncherWorksFromAnywhereAndThroughLinks() throws IOException, InterruptedException {
    Path link = Files.createSymbolicLink(scratch.resolve("k"), ROOT.resolve("keelson"));
    Path linkToLink = Files.createSymbolicLink(scratch.resolve("kk"), Path.of("k"));
    for (Path launcher : List.of(ROOT.resolve("keelson"), link, linkToLink)) {
      try (var keelson = launch(THIS_JDK, launcher, "version")) {
        assertThat(keelson.awaitExit()).isZero();
        assertThat(keelson.lines().getFirst()).startsWith("keelson 0.");
      }
    }
  }

  /** It creates every command, on the short class path of the client commands. */
  @Test
  void completionFindsTheClassesOfAllCommands() throws IOException, InterruptedException {
    try (var keelson = launch(THIS_JDK, ROOT.resolve("keelson"), "completion", "bash")) {
      assertThat(keelson.awaitExit()).as(String.join("\n", keelson.lines())).isZero();
    }
  }

  @Test
  void theLauncherNeedsNoHome() throws IOException, InterruptedException {
    // As in a systemd service. KEELSON_JAVA_HOME would keep the launcher from looking for a JDK.
    String jdk = "JAVA_HOME=" + System.getProperty("java.home");
    var command =
        List.of("env", "--unset=HOME", jdk, ROOT.resolve("keelson").toString(), "version");
    try (var keelson = KeelsonProcess.start(scratch, Map.of(), command)) {
      assertThat(keelson.awaitExit()).as(String.join("\n", keelson.lines())).isZero();
    }
  }

  @Test
  void whatKeelsonJavaHomeNamesMustBeAJdk25() throws IOException, InterruptedException {
    var environment = Map.of("KEELSON_JAVA_HOME", scratch.toString());
    try (var keelson = launch(environment, ROOT.resolve("keelson"), "version")) {
      assertThat(keelson.awaitExit()).isEqualTo(1);
      assertThat(keelson.lines())
          .containsExactly(
              "keelson: KEELSON_JAVA_HOME=" + scratch + " is not a Java 25 installation");
    }
  }

  @ParameterizedTest
  @Tag("JV-warm")
  @CsvSource({
    "keelson.aot, class-path, member.jvm, server --version",
    "keelson.aot, class-path, command.jvm, up --help",
    "keelson.aot, class-path, bench.jvm, bench --help",
    "command.aot, command-class-path, command.jvm, get --help"
  })
  void theAotCachesFitWhatTheLauncherStarts(String cache, String jars, String flags, String line)
      throws IOException, InterruptedException {
    assertThat(DIST.resolve(cache)).isNotEmptyFile();
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + DIST.resolve(flags));
    // With "on" a cache that does not fit is an error; the launcher uses "auto".
    command.addAll(List.of("-XX:AOTMode=on", "-XX:AOTCache=" + DIST.resolve(cache)));
    command.addAll(List.of("-cp", classPath(jars), "dev.keelson.cli.Main"));
    command.addAll(List.of(line.split(" ")));
    try (var keelson = KeelsonProcess.start(scratch, Map.of(), command)) {
      assertThat(keelson.awaitExit()).as(String.join("\n", keelson.lines())).isZero();
    }
  }

  @Test
  @Tag("extended")
  void prepareMakesTheCacheThatIsMissing() throws IOException, InterruptedException {
    Path dist = Files.createDirectories(scratch.resolve("tree/cli/target/dist"));
    try (var parts = Files.list(DIST)) {
      for (Path part : parts.filter(part -> !part.toString().contains("command.aot")).toList()) {
        Path copy = dist.resolve(DIST.relativize(part));
        // A lock is written to, and must not be that of the real distribution.
        if (!part.toString().endsWith(".lock")) {
          Files.createSymbolicLink(copy, part);
        }
      }
    }
    Files.createSymbolicLink(scratch.resolve("tree/tools"), ROOT.resolve("tools"));
    Path launcher = Files.copy(ROOT.resolve("keelson"), scratch.resolve("tree/keelson"));

    try (var keelson = launch(THIS_JDK, launcher, "prepare")) {
      assertThat(keelson.awaitExit()).as(String.join("\n", keelson.lines())).isZero();
    }
    assertThat(dist.resolve("command.aot")).isNotEmptyFile();
    try (var again = launch(THIS_JDK, launcher, "prepare")) {
      assertThat(again.awaitExit()).isZero();
      assertThat(again.lines()).isEmpty();
    }
  }

  /** The JVM takes MaxRAM as it does a container's limit. */
  @ParameterizedTest
  @CsvSource({
    "-XX:MaxRAM=384m, 192",
    "-XX:MaxRAM=512m, 256",
    "-XX:MaxRAM=64g, 512",
    "-Xmx4g, 4096"
  })
  void theHeapOfAMemberFitsItsContainer(String option, long mib)
      throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command =
        List.of(java, "@" + DIST.resolve("member.jvm"), option, "-XX:+PrintFlagsFinal", "-version");
    try (var jvm = KeelsonProcess.start(scratch, Map.of(), command)) {
      assertThat(jvm.awaitExit()).isZero();
      assertThat(jvm.lines())
          .anyMatch(line -> line.matches(".* MaxHeapSize += " + (mib << 20) + " .*"));
    }
  }

  /** The launcher gives most commands only a few jars. */
  @ParameterizedTest
  @CsvSource({
    "certificates certs m1, ca.crt",
    "snapshot status none.db, Error: stat none.db: no such file or directory",
    "snapshot restore none.db, Error: open none.db: no such file or directory",
    "recover none, none does not exist"
  })
  void aCommandHasTheJarsThatItNeeds(String line, String answer)
      throws IOException, InterruptedException {
    try (var keelson = launch(THIS_JDK, ROOT.resolve("keelson"), line.split(" "))) {
      var _ = keelson.awaitExit();
      assertThat(keelson.lines().getLast()).endsWith(answer);
    }
  }

  @Test
  void aFolderMayHaveAnyNameWhereThereIsNoLocale() throws IOException, InterruptedException {
    var environment = Map.of("LC_ALL", "C", "KEELSON_JAVA_HOME", System.getProperty("java.home"));
    try (var keelson =
        launch(environment, ROOT.resolve("keelson"), "up", "--data-dir=./dätä", "--members=4")) {
      assertThat(keelson.awaitExit()).isEqualTo(2);
      assertThat(keelson.lines()).containsExactly("keelson up: --members=4: must be 1, 3 or 5");
    }
  }

  @Test
  void nativeLibrariesLieBesideTheJarsAndNotInThem() throws IOException {
    assertThat(DIST.resolve("natives"))
        .isDirectoryContaining("glob:**/librocksdbjni-linux64.so")
        .isDirectoryContaining("glob:**/librocksdbjni-linux64-musl.so")
        .isDirectoryContaining("glob:**/librocksdbjni-linux-aarch64.so")
        .isDirectoryContaining("glob:**/librocksdbjni-linux-aarch64-musl.so")
        .isDirectoryContaining("glob:**/libnetty_transport_native_epoll_x86_64.so");
    try (var lib = Files.list(DIST.resolve("lib"))) {
      Path rocksdb =
          lib.filter(file -> file.toString().contains("rocksdbjni")).findFirst().orElseThrow();
      try (var jar = new JarFile(rocksdb.toFile())) {
        assertThat(jar.stream().map(entry -> entry.getName()))
            .contains("org/rocksdb/RocksDB.class")
            .noneMatch(name -> name.endsWith(".so") || name.endsWith(".dll"));
      }
    }
  }

  private static String classPath(String file) throws IOException {
    var jars = Files.readAllLines(DIST.resolve(file));
    return String.join(
        ":", jars.stream().map(jar -> DIST.resolve("lib").resolve(jar).toString()).toList());
  }

  private TestProcess launch(Map<String, String> environment, Path launcher, String... args)
      throws IOException {
    var command = new ArrayList<String>();
    command.add(launcher.toString());
    command.addAll(List.of(args));
    return KeelsonProcess.start(scratch, environment, command);
  }
}
