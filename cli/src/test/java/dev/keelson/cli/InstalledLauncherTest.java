package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java command line that {@code bin/keelson} builds in a package and in the image. */
class InstalledLauncherTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final String MAIN = "dev.keelson.cli.Main";

  @TempDir private Path scratch;
  private Path home;
  private Path launcher;

  @BeforeEach
  void install() throws IOException {
    home = scratch.toRealPath().resolve("a package");
    launcher = Files.createDirectories(home.resolve("bin")).resolve("keelson");
    Files.copy(ROOT.resolve("cli/src/main/dist/bin/keelson"), launcher);
    Files.writeString(home.resolve("class-path"), "cli.jar\nstore.jar\n");
    Files.writeString(home.resolve("command-class-path"), "cli.jar\n");
    Files.createFile(home.resolve("keelson.aot"));
    Files.createFile(home.resolve("command.aot"));
    var _ = FakeJdk.create(home.resolve("runtime"));
  }

  @ParameterizedTest
  @CsvSource({
    "server, member.jvm, keelson.aot, store.jar, false",
    "etcdutl snapshot restore f, member.jvm, keelson.aot, store.jar, true",
    "etcdutl --name save snap -w json rest f, member.jvm, keelson.aot, store.jar, true",
    "etcdctl --debug snapshot --endpoints e:1 save restore, save.jvm, command.aot, cli.jar, true",
    "etcdctl put snapshot restore, command.jvm, command.aot, cli.jar, false",
    "lock l -- etcdctl snapshot save f, command.jvm, command.aot, cli.jar, false",
    "--endpoints e:1 doctor, member.jvm, keelson.aot, store.jar, false",
    "bench put, bench.jvm, keelson.aot, store.jar, false",
    "up, command.jvm, keelson.aot, store.jar, false",
    "--endpoints e:1 ui, command.jvm, keelson.aot, store.jar, false",
    "get a, command.jvm, command.aot, cli.jar, false",
    "snapshot save f, save.jvm, command.aot, cli.jar, true",
    "migrate, command.jvm, command.aot, cli.jar, true"
  })
  void eachCommandGetsItsFlagsCacheAndJars(
      String line, String flags, String cache, String lastJar, boolean optimized)
      throws IOException, InterruptedException {
    List<String> java = run(Map.of(), line.split(" "));

    assertThat(java)
        .startsWith(home + "/runtime/bin/java")
        .contains("@" + home.resolve(flags), "-XX:AOTCache=" + home.resolve(cache))
        .endsWith(MAIN, line.split(" "));
    assertThat(java.get(java.indexOf("-cp") + 1)).endsWith(home + "/lib/" + lastJar);
    assertThat(java.contains("-XX:TieredStopAtLevel=4")).isEqualTo(optimized);
  }

  @Test
  void userOptionsComeLastAndArgumentsStayIntact() throws IOException, InterruptedException {
    assertThat(run(Map.of("KEELSON_JAVA_OPTS", "-Xmx2g *"), "server", "a  b", "*"))
        .containsSequence("-Xmx2g", "*", "-cp")
        .endsWith(MAIN, "server", "a  b", "*");
  }

  @Test
  void clientCommandsTakeOnlyTheHeapLimitOfAMember() throws IOException, InterruptedException {
    var environment = Map.of("KEELSON_JAVA_OPTS", "-javaagent:jmx.jar=9404 -Xmx2g");

    assertThat(run(environment, "etcdctl", "get", "a"))
        .containsSequence("-Xmx2g", "-cp")
        .doesNotContain("-javaagent:jmx.jar=9404");
  }

  @Test
  void anotherRuntimeDoesNotGetTheBundledCache() throws IOException, InterruptedException {
    Path other = FakeJdk.create(scratch.resolve("other"));

    assertThat(run(Map.of("KEELSON_JAVA_HOME", other.toString()), "server"))
        .startsWith(other + "/bin/java")
        .noneMatch(word -> word.startsWith("-XX:AOTCache"));
  }

  @Test
  void etcdsProgramsWorkAsLinksAndAsFirstArgument() throws IOException, InterruptedException {
    assertThat(run(Map.of(), "/usr/local/bin/etcdctl", "get")).endsWith(MAIN, "etcdctl", "get");

    launcher = Files.createSymbolicLink(scratch.resolve("etcd"), launcher);
    assertThat(run(Map.of(), "--name=a")).endsWith(MAIN, "etcd", "--name=a");
  }

  @Test
  void onlyTheImageDefaultsTheDataDirectory() throws IOException, InterruptedException {
    assertThat(run(Map.of(), "server")).contains("data-dir=");

    becomeImage();
    assertThat(run(Map.of("KEELSON_JAVA_HOME", "/ignored"), "server"))
        .startsWith(home + "/jre/bin/java", "data-dir=/var/lib/keelson/data")
        .contains("-XX:AOTCache=" + home.resolve("keelson.aot"));
    assertThat(run(Map.of("KEELSON_DATA_DIR", "/mine"), "server")).contains("data-dir=/mine");
    assertThat(run(Map.of(), "server", "--data-dir=/mine")).contains("data-dir=");
    assertThat(run(Map.of(), "server", "--config-file", "f")).contains("data-dir=");
    assertThat(run(Map.of("KEELSON_CONFIG_FILE", "f"), "server")).contains("data-dir=");
    assertThat(run(Map.of(), "etcd")).contains("data-dir=");
  }

  @Test
  void onlyTheImageRefusesTooLittleMemory() throws IOException, InterruptedException {
    Path limit = scratch.resolve("memory.max");
    Files.writeString(
        launcher,
        Files.readString(launcher).replace("/sys/fs/cgroup/memory.max", limit.toString()));
    Files.writeString(limit, (359 << 20) + "\n");
    assertThat(run(Map.of(), "server")).contains(MAIN);

    becomeImage();
    assertThat(run(Map.of(), "get")).contains(MAIN);
    try (var member =
        KeelsonProcess.start(scratch, Map.of(), List.of(launcher.toString(), "server"))) {
      assertThat(member.awaitExit()).isEqualTo(1);
      assertThat(member.logText()).contains("359 MiB is below the minimum of 360 MiB");
    }
    for (String enough : List.of("377487360", "max", "9223372036854771712")) {
      Files.writeString(limit, enough + "\n");
      assertThat(run(Map.of(), "server")).contains(MAIN);
    }
  }

  @Test
  void launcherWithoutItsPackageNamesTheRemedy() throws IOException, InterruptedException {
    Files.delete(home.resolve("command-class-path"));

    try (var get = KeelsonProcess.start(scratch, Map.of(), List.of(launcher.toString(), "get"))) {
      assertThat(get.awaitExit()).isEqualTo(1);
      assertThat(get.logText()).contains("link to bin/keelson instead of copying it");
    }
  }

  private void becomeImage() throws IOException {
    Files.move(home.resolve("runtime"), home.resolve("jre"));
    Files.createFile(home.resolve("image"));
  }

  private List<String> run(Map<String, String> environment, String... args)
      throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of("env", "-u", "KEELSON_JAVA_HOME"));
    environment.forEach((name, value) -> command.add(name + "=" + value));
    command.add(launcher.toString());
    command.addAll(List.of(args));
    try (var keelson = KeelsonProcess.start(scratch, Map.of(), command)) {
      assertThat(keelson.awaitExit()).as(keelson.logText()).isZero();
      return keelson.lines();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "KEELSON_JAVA_OPTS, server, G1",
    "KEELSON_JAVA_OPTS, bench, G1",
    "JAVA_TOOL_OPTIONS, server, G1",
    "JAVA_TOOL_OPTIONS, get, G1",
    "KEELSON_JAVA_OPTS, get, Serial"
  })
  void jvmStartsIfTheUserSelectsAnotherCollector(String variable, String command, String collector)
      throws IOException, InterruptedException {
    for (String file : List.of("member.jvm", "command.jvm", "bench.jvm")) {
      Files.copy(ROOT.resolve("cli/src/main/dist").resolve(file), home.resolve(file));
    }
    var environment = Map.of(variable, "-XX:+UseG1GC");
    var java = new ProcessBuilder(System.getProperty("java.home") + "/bin/java");
    run(environment, command).stream()
        .filter(word -> word.matches("@.*|-XX:.*GC"))
        .forEach(java.command()::add);
    java.command().addAll(List.of("-Xlog:gc", "-version"));
    java.environment().putAll(environment);

    assertThat(java.redirectErrorStream(true).start().inputReader().lines())
        .anyMatch(line -> line.endsWith("Using " + collector));
  }
}
