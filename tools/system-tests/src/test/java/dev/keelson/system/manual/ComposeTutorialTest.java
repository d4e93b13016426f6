package dev.keelson.system.manual;

import dev.keelson.system.manual.Page.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows the split brain tutorial with both versions of Compose, and interrupts a schedule. Needs
 * {@code deploy/compose.sh install daemon images plugin}.
 */
@EnabledIfSystemProperty(named = "keelson.compose", matches = "true")
@Tag("extended")
@Timeout(1800)
class ComposeTutorialTest {
  /** The leaders, the tokens and the times differ in each run. */
  private static final Pattern VARYING = Pattern.compile("\\b(m\\d|worker-[ab]|\\d+)\\b");

  private static final String AWAIT_PAUSE =
      "until docker ps -f name=home | grep -q Paused; do sleep 0.2; done; ";

  @ParameterizedTest
  @ValueSource(strings = {"docker compose", "docker-compose"})
  void splitBrain(String compose, @TempDir Path scratch) throws IOException {
    String path = "docs/tutorials/split-brain.md";
    var page =
        new Page(
            path, Files.readString(Page.ROOT.resolve(path)).replace("docker compose", compose));
    boolean isPlugin = compose.equals("docker compose");
    try (var site = new Site(scratch)) {
      Terminal terminal = site.machine("10.0.0.1");
      terminal.run("ln -s '%s'/{deploy,docker-compose.yml,examples} .".formatted(Page.ROOT));
      terminal.run(
          "DOCKER_CONFIG='%s' DOCKER_BUILDKIT=0 KEELSON_BUILD_IMAGE=keelson-jdk:local"
                  .formatted(isPlugin ? Page.ROOT.resolve(".keelson/compose") : scratch)
              + " KEELSON_NET=198.18.18 KEELSON_PORT_M1= KEELSON_PORT_M2= KEELSON_PORT_M3=");
      terminal.run(compose + " version --short", isPlugin ? "2..." : "1.29...");
      try {
        follow(page, terminal, compose);
        interruptSchedule(terminal);
      } finally {
        terminal.run(page.take(compose + " down"));
      }
      page.assertCovered();
    }
  }

  private static void follow(Page page, Terminal terminal, String compose) {
    terminal.run(page.take(compose + " up"));
    terminal.run(page.take("export COMPOSE_FILE"));
    terminal.eventually(varying(page.take(compose + " logs")));
    terminal.run(varying(page.take("deploy/compose-chaos isolate")));
    terminal.run(TutorialsTest.exitingWith(1, varying(page.take("examples/fencing/test.sh"))));
    terminal.run(varying(page.take("export FENCING")));
    terminal.run(varying(page.take("deploy/compose-chaos run")));
    terminal.run("grep -c 'class=.active' chaos-report/compose-7/timeline.html");
  }

  /** The command waits until the fault is in effect, and sends Ctrl-C to the process group. */
  private static void interruptSchedule(Terminal terminal) {
    String command = AWAIT_PAUSE + "kill -INT 0";
    terminal.run(
        ("env --default-signal setsid -w "
                + "deploy/compose-chaos run --faults=pause-leader --hold=1h -- sh -c '%s'"
                + " && exit 1; test $? = 130")
            .formatted(command),
        "compose-chaos: ... healed",
        "compose-chaos: report written to chaos-report/index.html");
    terminal.run("deploy/compose-chaos status", "no active faults");
    terminal.run(
        "deploy/compose-chaos run --faults=pause-leader --hold=1h -- sh -c '%s'"
            .formatted(AWAIT_PAUSE + "deploy/compose-chaos heal"),
        "compose-chaos: ... ended early...");
    terminal.run("deploy/compose-chaos run -- sh -c 'exit 42' && exit 1; test $? = 42");
  }

  private static List<Command> varying(List<Command> block) {
    return block.stream()
        .map(
            each ->
                new Command(
                    each.text(),
                    each.output().stream()
                        .map(line -> VARYING.matcher(line).replaceAll("..."))
                        .toList()))
        .toList();
  }
}
