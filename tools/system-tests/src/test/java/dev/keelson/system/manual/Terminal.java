package dev.keelson.system.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.up.ConsoleTraining;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.system.manual.Page.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A shell on one machine of a {@link Site}. Variables persist from one command to the next. */
final class Terminal {
  private final Site site;
  private final Path machine;
  private final Path home;

  Terminal(Site site, Path machine) throws IOException {
    this.site = site;
    this.machine = machine;
    this.home = Files.createDirectories(machine.resolve("home"));
    Files.createSymbolicLink(home.resolve("keelson"), site.bin().resolve("keelson"));
    Files.createFile(machine.resolve("variables"));
  }

  /** The location of a file that the manual names by this absolute path. */
  Path file(String path) {
    return Path.of(site.localize(path, machine));
  }

  /** Runs commands, each of which must succeed and print what the page shows. */
  void run(List<Command> commands) {
    for (Command command : commands) {
      String save = "\nexport -p > '" + machine + "/variables'";
      TestProcess process = launch(command.text() + save);
      assertThat(process.awaitExit()).as("%s%n%s", command.text(), process.logTail()).isZero();
      assertOutput(command, process);
    }
  }

  /** Runs a command of the test's own. */
  void run(String command, String... output) {
    run(List.of(new Command(command, List.of(output))));
  }

  /** Repeats commands that depend on something in the background until they succeed. */
  void eventually(List<Command> commands) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(TestProcess.PATIENCE)
        .untilAsserted(() -> run(commands));
  }

  /** Runs commands, and leaves the last one running once it has printed what the page shows. */
  TestProcess start(List<Command> commands) {
    run(commands.subList(0, commands.size() - 1));
    Command last = commands.getLast();
    TestProcess process = launch("exec " + last.text());
    await()
        .pollInSameThread()
        .atMost(TestProcess.PATIENCE)
        .failFast(() -> assertThat(process.isAlive()).as("%s", process.logTail()).isTrue())
        .untilAsserted(() -> assertOutput(last, process));
    return process;
  }

  TestProcess start(String command) {
    return start(List.of(new Command(command, List.of())));
  }

  /** Starts a block that consists of {@code keelson up}. */
  TestProcess startOnFreePorts(List<Command> block) throws IOException {
    assertThat(block).hasSize(1);
    int base = ConsoleTraining.freeBase();
    site.usePortBase(base);
    Command up = block.getFirst();
    return start(List.of(new Command(up.text() + " --port-base=" + base, up.output())));
  }

  /** Waits until a process that was started here makes this command succeed. */
  void awaitServing(TestProcess server, String probe) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(250))
        .atMost(TestProcess.PATIENCE)
        .failFast(() -> assertThat(server.isAlive()).as("%s", server.logTail()).isTrue())
        .untilAsserted(() -> run(probe));
  }

  private TestProcess launch(String command) {
    var variables =
        Map.of(
            "PATH", site.bin() + ":" + System.getenv("PATH"),
            "HOME", home.toString(),
            "no_proxy", "*",
            "KEELSON_JAVA_HOME", System.getProperty("java.home"),
            // The default endpoint, on this site's port.
            "ETCDCTL_ENDPOINTS", site.localize("127.0.0.1:2379", machine));
    String prelude = "set -aeuo pipefail\n. '" + machine + "/variables'\n";
    return site.start(prelude + site.localize(command, machine), variables, home);
  }

  /** The page's lines must appear in order. Spacing is ignored, and "..." matches any text. */
  private void assertOutput(Command command, TestProcess process) {
    String expected =
        command.output().stream()
            .filter(line -> !line.equals("..."))
            .map(line -> "^" + pattern(squeeze(site.localize(line, machine))) + "$")
            .collect(joining("(?s:.*?)", "(?m)", ""));
    assertThat(process.lines().stream().map(Terminal::squeeze).collect(joining("\n")))
        .as("output of %s", command.text())
        .containsPattern(expected);
  }

  private static String pattern(String line) {
    return Stream.of(line.split("\\.\\.\\.", -1)).map(Pattern::quote).collect(joining(".*"));
  }

  private static String squeeze(String line) {
    return line.strip().replaceAll(" +", " ");
  }
}
