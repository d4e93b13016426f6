package dev.keelson.system.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.system.manual.Page.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorials, and checks the programs and the output that they show. */
@Tag("full")
@Timeout(900)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses Debian's programs")
class TutorialsTest {
  /** Times, member IDs and the number of the first leader differ in each run. */
  private static final Pattern VARYING =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d )?\\d\\d:\\d\\d:[\\d.]+|\\p{XDigit}{16}|\\d(?= is the leader)");

  /** An event that {@code up} reports about a member, without the name and the term. */
  private static final Pattern EVENT = Pattern.compile("(?m)^[\\d:]{8} +m\\d (.*?)\\d*$");

  private Site site;
  private Terminal terminal;

  @BeforeEach
  void createSite(@TempDir Path scratch) throws IOException {
    site = new Site(scratch);
    terminal = site.machine("10.0.0.1");
  }

  @AfterEach
  void stopProcesses() {
    site.close();
  }

  @Test
  void firstClientShowsTheExampleSources() throws IOException {
    for (String file : List.of("main.go", "first_client.py", "FirstClient.java")) {
      String source = Files.readString(Page.ROOT.resolve("examples/first-client").resolve(file));
      assertThat(markdown("first-client")).as(file).contains("\n" + source + "```\n");
    }
  }

  @Test
  void firstClient() throws IOException {
    External.needsProgram("python3");
    assumeTrue(
        Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
            .anyMatch(bin -> Files.isExecutable(Path.of(bin, "go"))),
        "needs go on the path");
    Page page = page("first-client");
    terminal.startOnFreePorts(page.take("./keelson up"));
    terminal.run("ln -s '%s'/{cli,examples} .".formatted(Page.ROOT));
    // Go and pip need the user's caches and proxy. Without cgo, Go reuses the linter's build.
    terminal.run(
        "HOME='%s' no_proxy='127.0.0.1,%s' CGO_ENABLED=0 PATH=$KEELSON_JAVA_HOME/bin:$PATH"
            .formatted(
                System.getenv().getOrDefault("HOME", System.getProperty("user.home")),
                System.getenv().getOrDefault("no_proxy", "")));

    terminal.run(page.take("go run"));
    terminal.run(page.take("python3 -m venv"));
    terminal.run(page.take("target/venv/bin/python"));
    terminal.run(page.take("java"));
    terminal.run(page.take("./keelson get"));

    page.assertCovered();
  }

  @Test
  void breakACluster() throws IOException {
    External.needsProgram("pgrep");
    Page page = page("break-a-cluster");
    TestProcess up = terminal.startOnFreePorts(page.take("./keelson up"));
    terminal.eventually(page.take("export ETCDCTL_ENDPOINTS"));

    terminal.eventually(page.take("LEADER="));
    terminal.run(page.take("kill -9"));
    terminal.eventually(page.take("./keelson put order/2"));
    var events = EVENT.matcher(markdown("break-a-cluster")).results().toList();
    assertThat(events).hasSize(3).allSatisfy(event -> up.awaitLine(event.group(1)));

    terminal.eventually(page.take("./keelson member list"));
    terminal.awaitServing(up, "OLD=$(keelson member list | grep m3 | cut -d , -f 1)");
    terminal.run(page.take("M3="));
    terminal.eventually(
        List.of(new Command("keelson member list | grep -v $OLD | grep 'm3.*false'", List.of())));
    terminal.eventually(page.take("./keelson member list"));
    terminal.eventually(page.take("ETCDCTL_ENDPOINTS="));

    terminal.run(page.take("kill -STOP"));
    terminal.eventually(exitingWith(1, page.take("./keelson put order/3")));
    terminal.eventually(page.take("./keelson get order/1"));
    terminal.eventually(exitingWith(2, page.take("./keelson doctor")));
    terminal.eventually(page.take("kill -CONT"));

    page.assertCovered();
  }

  @Test
  void undoAMistake() throws IOException {
    Page page = page("undo-a-mistake");
    terminal.startOnFreePorts(page.take("./keelson up"));
    terminal.run("TZ=UTC");

    terminal.eventually(page.take("./keelson log"));
    terminal.run(page.take("./keelson history"));
    terminal.run(page.take("./keelson undo"));
    terminal.run(page.take("./keelson put"));
    terminal.run(exitingWith(6, page.take("./keelson undo")));
    terminal.run(page.take("./keelson undo"));

    page.assertCovered();
  }

  static List<Command> exitingWith(int code, List<Command> block) {
    return block.stream()
        .map(each -> new Command(each.text() + " && exit 1; test $? = " + code, each.output()))
        .toList();
  }

  private static Page page(String name) throws IOException {
    return new Page(name, VARYING.matcher(markdown(name)).replaceAll("..."));
  }

  private static String markdown(String name) throws IOException {
    return Files.readString(Page.ROOT.resolve("docs/tutorials/" + name + ".md"));
  }
}
