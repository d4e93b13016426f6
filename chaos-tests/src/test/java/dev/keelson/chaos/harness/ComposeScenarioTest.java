package dev.keelson.chaos.harness;

import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.workload.RegisterWorkload;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** One chaos scenario on members in containers. It needs the same set-up as {@link ComposeTest}. */
@EnabledIfSystemProperty(named = "keelson.compose", matches = "true")
@Tag("full")
@Tag("safety")
class ComposeScenarioTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Scenario SCENARIO =
      new Scenario(
          new RegisterWorkload(),
          List.of(
              FaultKind.ISOLATE_LEADER,
              FaultKind.DISCONNECT_LEADER,
              FaultKind.KILL_LEADER,
              FaultKind.PAUSE_LEADER,
              FaultKind.FILL_DISK,
              FaultKind.HANG_DISK,
              FaultKind.SHIFT_CLOCKS),
          3,
          4,
          List.of("--snapshot-count=500"));

  @TempDir private Path directory;

  @Test
  void historyIsConsistentUnderFaults() throws IOException, InterruptedException {
    ComposeTest.deploy("images");

    ValidRun.passes(Seeds.one(ComposeScenarioTest.class), directory, ComposeScenarioTest::run);
  }

  private static Verdict run(long seed, Path place) throws IOException {
    var plan =
        new ChaosRun.Plan(
            seed,
            Duration.ofSeconds(20),
            Duration.ofSeconds(3),
            Duration.ofMinutes(2),
            Duration.ofMillis(10));
    try (var cluster = ComposeEnvironment.of(ROOT, SCENARIO, place)) {
      return new ChaosRun(SCENARIO, plan, cluster, _ -> {}).run(place.resolve("history")).verdict();
    }
  }
}
