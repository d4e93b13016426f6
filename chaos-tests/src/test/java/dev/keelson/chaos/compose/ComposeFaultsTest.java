package dev.keelson.chaos.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.chaos.compose.IdleProject.State;
import dev.keelson.chaos.harness.NetworkNamespace;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the faults of {@code deploy/compose-chaos} with a model, by sending datagrams between
 * real containers. Needs root and {@code deploy/compose.sh install daemon base}.
 */
@EnabledIfSystemProperty(named = "keelson.compose", matches = "true")
@Tag("full")
@Tag("safety")
@Timeout(900)
class ComposeFaultsTest {
  private static final List<String> TARGETS = List.of("m1", "m2", "app", "db");

  /** It shares the network, but belongs to another project. */
  private static final String STRANGER = "stranger";

  private static final List<String> ALL = List.of("m1", "m2", "app", "db", STRANGER);
  private static final Pattern NUMBER = Pattern.compile("fault (\\d+):");
  private static final int STEPS = 12;

  private record Modeled(String command, BiPredicate<String, String> drops) {
    Modeled(String command) {
      this(command, (_, _) -> false);
    }
  }

  private final TreeMap<Integer, Modeled> model = new TreeMap<>();
  private IdleProject project;

  @BeforeEach
  void start(@TempDir Path state) {
    project = new IdleProject(state);
    TARGETS.forEach(project::add);
  }

  @AfterEach
  void stop() {
    project.close();
  }

  static LongStream seeds() {
    return Seeds.of(ComposeFaultsTest.class, 1, 10);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void overlappingFaultsAndRestartsMatchTheModel(long seed) throws IOException {
    project.add(STRANGER, "-l", Container.PROJECT + "=" + project.container("other"));
    var random = new Random(seed);
    for (int step = 0; step < STEPS; step++) {
      var running = new ArrayList<>(TARGETS);
      running.removeIf(service -> status(service).equals("exited"));
      Collections.shuffle(running, random);
      int dice = random.nextInt(10);
      if (!model.isEmpty() && (dice < 3 || running.size() < 3)) {
        int number = List.copyOf(model.keySet()).get(random.nextInt(model.size()));
        project.succeeds("heal " + number);
        model.remove(number);
      } else if (dice == 3 && status(running.getFirst()).equals("running")) {
        IdleProject.docker("restart -t 0 " + project.container(running.getFirst()));
        assertThat(numbers(project.succeeds("status"))).containsExactlyElementsOf(model.keySet());
      } else {
        Modeled fault = draw(random, running);
        model.put(numbers(project.succeeds(fault.command())).getFirst(), fault);
      }
      assertMatchesModel();
    }
    project.succeeds("heal");
    model.clear();
    assertMatchesModel();
    for (State state : project.states(ALL)) {
      var network = new NetworkNamespace(state.pid());
      assertThat(network.run("nft", "list tables")).doesNotContain("keelson");
      assertThat(network.run("tc", "qdisc")).doesNotContain("htb");
    }
  }

  private static Modeled draw(Random random, List<String> running) {
    String a = running.get(0);
    String b = running.get(1);
    String c = running.get(2);
    int kind = random.nextInt(7);
    boolean hasOtherMember = running.stream().skip(1).anyMatch(one -> one.startsWith("m"));
    return switch (kind == 0 && !hasOtherMember ? 1 : kind) {
      case 0 ->
          new Modeled("isolate " + a, bothWays((from, to) -> from.equals(a) && to.startsWith("m")));
      case 1 -> new Modeled("disconnect " + a, bothWays((from, _) -> from.equals(a)));
      case 2 ->
          new Modeled(
              "split %s,%s %s".formatted(a, b, c),
              bothWays((from, to) -> Set.of(a, b).contains(from) && to.equals(c)));
      case 3 -> new Modeled("cut " + a + " " + b, (from, to) -> from.equals(a) && to.equals(b));
      case 4 -> new Modeled("slow " + a + " " + b);
      case 5 -> new Modeled("pause " + a);
      default -> new Modeled("kill " + a);
    };
  }

  private static BiPredicate<String, String> bothWays(BiPredicate<String, String> drops) {
    return drops.or((from, to) -> drops.test(to, from));
  }

  private String status(String service) {
    List<String> commands = model.values().stream().map(Modeled::command).toList();
    if (commands.contains("kill " + service)) {
      return "exited";
    }
    return commands.contains("pause " + service) ? "paused" : "running";
  }

  /** Container i sends 2^i datagrams, so the count at the receiver identifies the senders. */
  private void assertMatchesModel() throws IOException {
    List<String> commands = model.values().stream().map(Modeled::command).toList();
    List<State> states = project.states(ALL);
    assertThat(states.stream().map(State::status))
        .as("%s", commands)
        .containsExactlyElementsOf(ALL.stream().map(this::status).toList());
    var expected = new TreeMap<Integer, Long>();
    for (int i = 0; i < ALL.size(); i++) {
      if (states.get(i).pid() != 0) {
        expected.put(i, states.get(i).received());
      }
    }
    List<Integer> running = List.copyOf(expected.keySet());
    for (int from : running) {
      var script = new StringBuilder();
      for (int to : running) {
        if (to != from) {
          script.append(("echo >/dev/udp/" + states.get(to).address() + "/9;").repeat(1 << from));
          if (model.values().stream()
              .noneMatch(one -> one.drops().test(ALL.get(from), ALL.get(to)))) {
            expected.merge(to, 1L << from, Long::sum);
          }
        }
      }
      new NetworkNamespace(states.get(from).pid()).run("bash", "-c", script + "true");
    }
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () -> {
              for (var count : expected.entrySet()) {
                assertThat(states.get(count.getKey()).received())
                    .as("datagrams at %s under %s", ALL.get(count.getKey()), commands)
                    .isEqualTo(count.getValue());
              }
            });
  }

  private static List<Integer> numbers(String output) {
    return NUMBER.matcher(output).results().map(one -> Integer.valueOf(one.group(1))).toList();
  }

  @Test
  void slowLinkLimitsTheBandwidthAndTimedFaultEnds() {
    project.succeeds("slow app m1 --rate=32KiB");
    List<State> states = project.states(List.of("app", "m1"));

    String reply =
        new NetworkNamespace(states.getFirst().pid())
            .run("ping", "-c", "1", "-W", "60", "-s", "16000", states.getLast().address());

    assertThat(Integer.parseInt(reply.replaceFirst("(?s).*time=(\\d+).*", "$1")))
        .isGreaterThan(600);
    assertThat(project.succeeds("pause db --for=10ms")).contains("healed fault 2: pause db");
    assertThat(numbers(project.succeeds("status"))).containsExactly(1);
  }

  @Test
  void healingLeavesWhatTheUserHasStoppedOrPaused() {
    IdleProject.docker("pause " + project.container("app"));
    IdleProject.docker("kill " + project.container("db"));
    project.succeeds("kill m1");

    assertRefused("pause app", "is already paused");
    assertRefused("kill db", "db is not running");
    assertRefused("run", "faults are active");
    project.succeeds("heal");

    assertThat(project.states(TARGETS).stream().map(State::status))
        .containsExactly("running", "running", "paused", "exited");
  }

  @Test
  void pauseOutlastsKillAndStatusNamesFaultsWithoutEffect() {
    project.succeeds("pause app");
    project.succeeds("cut app db");
    project.succeeds("kill app");

    assertThat(project.succeeds("status"))
        .contains("pause app (no effect: app is not running)")
        .contains("cut app db (no effect: no link has two running ends)");

    project.succeeds("heal 3");

    assertThat(project.succeeds("status")).contains("pause app").doesNotContain("no effect");
  }

  @Test
  void keeperRestoresTheRulesOfRestartedContainersUntilTheyAreHealed() {
    project.succeeds("disconnect app");
    var keeper =
        CompletableFuture.runAsync(() -> project.succeeds("keep"), Thread.ofVirtual()::start);

    IdleProject.docker("restart -t 0 " + project.container("app"));

    var network = new NetworkNamespace(project.states(List.of("app")).getFirst().pid());
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> network.run("nft", "list ruleset").contains("iifname"));
    project.succeeds("heal");
    keeper.join();
  }

  @Test
  void neverEntersTheNetworkOfAnotherProcess() {
    String list = IdleProject.docker("inspect " + project.container("app"));
    String json = list.substring(1, list.length() - 1);
    String reused = json.replaceFirst("\"Pid\": \\d+", "\"Pid\":" + ProcessHandle.current().pid());

    assertThatThrownBy(Container.parse(reused)::network).hasMessageContaining("does not belong to");
  }

  @Test
  void refusesFaultsThatWouldAffectOthersOrCouldNotBeHealed() {
    project.add("sidecar", "--network", "container:" + project.container("db"));
    project.add("job", "--rm");
    project.add(STRANGER, "-l", Container.PROJECT + "=" + project.container("other"));

    assertRefused("disconnect sidecar", "sidecar has no IP address of its own");
    assertRefused("kill db", "sidecar uses the network of db");
    assertRefused("kill job", "job was started with --rm");
    assertRefused("kill " + project.container(STRANGER), "unknown target");
    assertRefused("split m1,app app", "app is on both sides");
    assertRefused("isolate members", "there is no other member");
    assertRefused("pause apo", "did you mean 'app'?");
    assertRefused("isolat app", "did you mean 'isolate'?");
    assertRefused("slow app db --rate=fast", "such as 500, 32KiB or 1MiB");
    assertRefused("run --faults=kill-leeder", "did you mean 'kill-leader'?");
    assertRefused("run --faults=kill-service", "kill-service needs --services");
    assertThat(project.succeeds("status")).contains("no active faults");
  }

  private void assertRefused(String arguments, String message) {
    var result = project.chaos(arguments);
    assertThat(result.output()).contains(message);
    assertThat(result.exitCode()).as("%s", arguments).isEqualTo(2);
  }
}
