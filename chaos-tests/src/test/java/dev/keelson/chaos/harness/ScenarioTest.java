package dev.keelson.chaos.harness;

import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.member.testing.Members;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every scenario with some seconds of faults: no client may get a wrong answer. */
@DisabledIfSystemProperty(named = "keelson.chaos.seconds", matches = "0")
@Tag("TM-wall")
@Tag("DK-hang")
@Tag("MB-recover")
@Tag("MB-rejoin")
@Tag("full")
@Tag("safety")
class ScenarioTest {
  /**
   * Longer than the longest fault with the quiet time after it, so that there is always a second
   * one.
   */
  private static final int EACH_BUILD = 8;

  private static final int SECONDS =
      Integer.getInteger("keelson.chaos.seconds", Tier.choose(EACH_BUILD, 20));
  private static final Duration FAULTS = Duration.ofSeconds(SECONDS);
  private static final Duration QUIET = Duration.ofSeconds(1);

  /** Leaves processors to the tests beside this one. */
  private static final Duration PAUSE = Duration.ofMillis(Tier.choose(30, 10));

  /** Limit for a hang. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /**
   * The faults of each scenario in every build. Drawn from a seed they would be few kinds, and
   * always the same.
   */
  private static final Map<String, List<FaultKind>> EACH_BUILDS =
      Map.of(
          "register", List.of(FaultKind.HANG_DISK, FaultKind.DEAFEN_LEADER),
          "set", List.of(FaultKind.POWER_LOSS_ALL, FaultKind.FILL_DISK),
          "append", List.of(FaultKind.ISOLATE_LEADER, FaultKind.MUTE_LEADER),
          "bank", List.of(FaultKind.PAUSE_LEADER, FaultKind.SLOW_LINKS),
          "mvcc", List.of(FaultKind.LOSE_DISK, FaultKind.RESTART_STORM),
          "members", List.of(FaultKind.EXCHANGE_LEADER, FaultKind.LOSE_QUORUM),
          "lease", List.of(FaultKind.SHIFT_CLOCKS, FaultKind.KILL_LEADER),
          "lock", List.of(FaultKind.ROLLING_RESTART, FaultKind.KILL_LEADER),
          "controller", List.of(FaultKind.KILL_ALL, FaultKind.PAUSE_LEADER),
          "five", List.of(FaultKind.RING, FaultKind.HALVES));

  @TempDir private Path directory;

  static Stream<Arguments> scenarios() {
    long seed = Seeds.one(ScenarioTest.class);
    String only = System.getProperty("keelson.chaos.scenario");
    return Scenario.all().stream()
        .filter(one -> only == null || one.name().equals(only))
        .map(one -> Arguments.of(one.name(), seed));
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("scenarios")
  void isServedRightWhileThingsBreak(String name, long first) throws IOException {
    ValidRun.passes(first, directory, (seed, place) -> run(named(name), seed, place));
  }

  private static Scenario named(String name) {
    Scenario scenario =
        Scenario.all().stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
    return SECONDS == EACH_BUILD ? scenario.under(faults(name)) : scenario;
  }

  private static List<FaultKind> faults(String name) {
    return Optional.ofNullable(EACH_BUILDS.get(name)).orElseThrow();
  }

  @SuppressWarnings("SystemOut") // Surefire keeps it with the test's result
  private static Verdict run(Scenario scenario, long seed, Path place) throws IOException {
    var plan = new ChaosRun.Plan(seed, FAULTS, QUIET, PATIENCE, PAUSE);
    try (var cluster = ProcessEnvironment.of(Members.ofThisBuild(), scenario, place)) {
      var result = new ChaosRun(scenario, plan, cluster, _ -> {}).run(place.resolve("history"));
      Verdict verdict = result.verdict();
      if (!result.leftOut().isEmpty()) {
        System.out.println(name(scenario, seed) + "left out here: " + result.leftOut());
      }
      if (!verdict.passed()) {
        tell(name(scenario, seed) + verdict, cluster);
      }
      return verdict;
    }
  }

  private static String name(Scenario scenario, long seed) {
    return "%s, seed %d: ".formatted(scenario.name(), seed);
  }

  /** Prints the logs, since the members' data are deleted after the test. */
  @SuppressWarnings("SystemOut") // Surefire keeps it with the test's result
  private static void tell(String what, Environment cluster) throws IOException {
    System.out.println(what);
    for (int member = 0; member < cluster.size(); member++) {
      String log = Files.readString(cluster.log(member));
      System.out.println(log.substring(Math.max(0, log.length() - 20_000)));
    }
  }
}
