package dev.keelson.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.chaos.workload.RegisterWorkload;
import dev.keelson.chaos.workload.WireClient;
import dev.keelson.raft.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Partitions and deployment with real containers. Needs root, a docker daemon and a base image:
 * {@code deploy/compose.sh install daemon base} creates them.
 */
@EnabledIfSystemProperty(named = "keelson.compose", matches = "true")
@Tag("extended")
class ComposeTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration ASKS_FOR = Duration.ofSeconds(5);
  private static final Scenario CALM =
      new Scenario(new RegisterWorkload(), List.of(), 3, 4, List.of());
  private static final Bytes KEY = Bytes.wrap("key".getBytes(StandardCharsets.UTF_8));

  /** Limit for a hang; building an image takes less than a minute. */
  private static final Duration STEPS_END_WITHIN = Duration.ofMinutes(10);

  @TempDir private Path directory;

  @BeforeAll
  static void buildTheImage() throws IOException, InterruptedException {
    deploy("images");
  }

  /** Runs the commands of the manual. */
  @Test
  void threeMembersComeUpOutliveTheirLeaderAndStop() throws IOException, InterruptedException {
    try {
      deploy("up", "smoke");
    } finally {
      deploy("down");
    }
  }

  @Test
  void aLeaderCutOffServesNobodyAndTheOthersGoOn() throws IOException {
    try (var cluster = ComposeEnvironment.of(ROOT, CALM, directory)) {
      for (int member = 0; member < 3; member++) {
        cluster.start(member);
      }
      await().atMost(PATIENCE).until(() -> write(cluster, 0, "before") instanceof Outcome.Ok);
      int old = cluster.leader().orElseThrow();
      int other = (old + 1) % 3;

      for (int member = 0; member < 3; member++) {
        if (member != old) {
          cluster.links().cut(old, member);
          cluster.links().cut(member, old);
        }
      }

      await().atMost(PATIENCE).until(() -> write(cluster, other, "after") instanceof Outcome.Ok);
      assertThat(write(cluster, old, "never")).isNotInstanceOf(Outcome.Ok.class);
      assertThat(read(cluster, old)).isNotInstanceOf(Outcome.Ok.class);
      assertThat(cluster.links().swallowedBytes()).isPositive();
      await().atMost(PATIENCE).until(() -> !cluster.leader().equals(OptionalInt.of(old)));

      cluster.links().heal();

      // A write that failed at the old leader may still take effect, but then on all members.
      await().atMost(PATIENCE).until(() -> agree(read(cluster, old), read(cluster, other)));
    }
  }

  static void deploy(String... steps) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of("deploy/compose.sh"));
    command.addAll(List.of(steps));
    Path output = Files.createTempFile("keelson-deploy", ".out");
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(ROOT.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      boolean ended = process.waitFor(STEPS_END_WITHIN.toSeconds(), TimeUnit.SECONDS);
      process.destroyForcibly();
      assertThat(ended && process.exitValue() == 0)
          .as("%s: %s", command, Files.readString(output))
          .isTrue();
    } finally {
      Files.delete(output);
    }
  }

  private static Outcome write(Environment cluster, int member, String value) {
    return call(
        cluster, member, Request.Put.of(KEY, Bytes.wrap(value.getBytes(StandardCharsets.UTF_8))));
  }

  private static Outcome read(Environment cluster, int member) {
    return call(cluster, member, Request.Range.of(KeyRange.single("key")));
  }

  private static Outcome call(Environment cluster, int member, Request request) {
    try (var client = WireClient.to(cluster, member)) {
      return client.call(request, ASKS_FOR);
    }
  }

  private static boolean agree(Outcome one, Outcome other) {
    return one instanceof Outcome.Ok(_, _, Response.Range first)
        && other instanceof Outcome.Ok(_, _, Response.Range second)
        && first.versions().equals(second.versions());
  }
}
