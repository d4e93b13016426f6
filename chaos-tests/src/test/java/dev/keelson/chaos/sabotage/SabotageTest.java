package dev.keelson.chaos.sabotage;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.keelson.chaos.harness.ChaosRun;
import dev.keelson.chaos.harness.Environment;
import dev.keelson.chaos.harness.ProcessEnvironment;
import dev.keelson.chaos.harness.Scenario;
import dev.keelson.chaos.harness.ValidRun;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.workload.ControllerWorkload;
import dev.keelson.chaos.workload.ListWorkload;
import dev.keelson.chaos.workload.RegisterWorkload;
import dev.keelson.chaos.workload.Workload;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The chaos scenarios find members with a disabled safety measure, by the rule that it protects.
 */
@DisabledIfSystemProperty(named = "keelson.chaos.seconds", matches = "0")
@Tag("full")
@Tag("safety")
class SabotageTest {
  private static final List<String> FLAGS =
      List.of("--heartbeat-interval=100", "--election-timeout=1000");
  private static final Duration FAULTS_LAST = Duration.ofSeconds(10);
  private static final Duration ONE_FAULT = Duration.ofSeconds(1);
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(30);

  /** Short, since an altered member may be unable to recover. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** Limit for a hang. Acknowledged writes can only be read once the members serve again. */
  private static final Duration UNTIL_THEY_SERVE = Duration.ofMinutes(2);

  /** Fixed, because not every schedule of faults exposes a planted bug. */
  private static final long KNOWN_SEED = 1;

  @TempDir private Path directory;

  @Test
  @Tag("I17")
  void readsWithoutQuorumAreConvicted() throws IOException {
    isConvicted(
        Sabotage.READS_WITHOUT_QUORUM,
        "real-time-stale",
        new RegisterWorkload(),
        List.of(FaultKind.ISOLATE_FOLLOWER, FaultKind.ISOLATE_LEADER));
  }

  @Test
  @Tag("WA-reliable")
  void aWatchThatDropsEventsIsConvicted() throws IOException {
    isConvicted(
        Sabotage.WATCH_DROPS_EVENTS,
        "WA-reliable",
        new RegisterWorkload(),
        List.of(FaultKind.KILL_FOLLOWER));
  }

  /** {@code ScenarioTest} runs the same scenario with unaltered members. */
  @Test
  @Tag("DU-ack")
  void anAcknowledgementBeforeTheSyncIsConvicted() throws IOException {
    isConvicted(
        Sabotage.ACK_BEFORE_SYNC,
        "set-lost",
        ListWorkload.set(),
        List.of(FaultKind.POWER_LOSS_ALL));
  }

  @Test
  void servicesThatWriteWithoutTheirFenceAreConvicted() throws IOException {
    var unfenced = new ControllerWorkload((write, _, client) -> client.kv().run(write));
    isConvicted("fence-controller", unfenced);
  }

  @Test
  void aControllerThatLosesWorkIsConvicted() throws IOException {
    var writes = new AtomicInteger();
    var losing =
        new ControllerWorkload(
            (write, fenced, _) -> {
              boolean reconciles = Thread.currentThread().getName().contains("reconcile");
              if (!reconciles || writes.incrementAndGet() < 20) {
                fenced.accept(write);
              }
            });
    isConvicted("controller-converges", losing);
  }

  /** Runs a workload with a planted bug on unaltered members. */
  private void isConvicted(String rule, Workload workload) throws IOException {
    var scenario = new Scenario(workload, List.of(FaultKind.KILL_LEADER), 3, 6, FLAGS);
    ValidRun.convicts(
        rule,
        KNOWN_SEED,
        directory,
        (seed, place) -> {
          try (var cluster = ProcessEnvironment.of(Members.ofThisBuild(), scenario, place)) {
            var plan = new ChaosRun.Plan(seed, FAULTS_LAST, QUIET, PATIENCE, PAUSE);
            return new ChaosRun(scenario, plan, cluster, _ -> {})
                .run(place.resolve("history"))
                .verdict();
          }
        });
  }

  private void isConvicted(
      Sabotage sabotage, String rule, Workload workload, List<FaultKind> faults)
      throws IOException {
    var program = Program.Keelson.ofThisClassPath("-javaagent:" + agent() + "=" + sabotage.word());
    var scenario = new Scenario(workload, faults, 3, 6, FLAGS);
    ValidRun.convicts(
        rule,
        KNOWN_SEED,
        directory,
        (seed, place) -> {
          try (Environment cluster = ProcessEnvironment.of(program, scenario, place)) {
            faults.forEach(kind -> assumeThat(cluster.lacks(kind)).as("%s", kind).isEmpty());
            return new ChaosRun(scenario, plan(sabotage, seed), cluster, _ -> {})
                .run(place.resolve("history"))
                .verdict();
          }
        });
  }

  private static ChaosRun.Plan plan(Sabotage sabotage, long seed) {
    return sabotage == Sabotage.ACK_BEFORE_SYNC
        ? new ChaosRun.Plan(seed, ONE_FAULT, QUIET, UNTIL_THEY_SERVE)
        : new ChaosRun.Plan(seed, FAULTS_LAST, QUIET, PATIENCE, PAUSE);
  }

  /** Just a manifest: the classes are on the member's class path. */
  private Path agent() throws IOException {
    var manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(new Attributes.Name("Premain-Class"), SabotageAgent.class.getName());
    Path jar = directory.resolve("agent.jar");
    try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      out.finish();
    }
    return jar;
  }
}
