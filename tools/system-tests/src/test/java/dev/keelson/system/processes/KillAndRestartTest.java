package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members are killed with -9 while clients write: no acknowledged write is lost, and writes go on.
 */
@Tag("kv-kill")
@Tag("full")
@Tag("safety")
class KillAndRestartTest {
  private static final int CONNECTIONS = 16;
  private static final int ROUNDS = Tier.choose(3, 10);

  /** Limit for a hang: the promised 3 s (LV-bound) hold for a machine without other load. */
  private static final Duration RESUMES_WITHIN = Duration.ofMinutes(3);

  static LongStream seeds() {
    return Seeds.of(KillAndRestartTest.class, 1, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("DU-ack")
  @Tag("DV-hash")
  void repeatedKillsLoseNoAcknowledgedWrite(long seed) {
    Clusters.with(
        3,
        cluster -> {
          var random = new Random(seed);
          var resumed = new ArrayList<Long>();
          var writers = Writers.start(cluster.endpoints(), CONNECTIONS, "seed-" + seed);
          try (writers) {
            for (int round = 0; round < ROUNDS; round++) {
              boolean leader = round == 0 || random.nextInt(3) > 0;
              resumed.add(killAndRestart(cluster, writers, leader, random.nextInt(3)));
            }
          }
          System.out.printf(
              "seed=%d puts=%d acknowledged=%d failed=%d resumed_ms=%s%n",
              seed, writers.attempts(), writers.acks().size(), writers.failures(), resumed);

          assertThat(writers.acks()).hasSizeGreaterThanOrEqualTo(50 * ROUNDS);
          for (String endpoint : cluster.endpoints()) {
            StoreCheck.everyAckIsThere(endpoint, writers.acks());
          }
          StoreCheck.hashesAgree(cluster);
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("DU-ack")
  @Tag("DV-hash")
  void allMembersKilledAtOnceLoseNoAcknowledgedWrite(long seed) {
    Clusters.with(
        3,
        cluster -> {
          var acks = new ArrayList<Writers.Ack>();
          for (int round = 0; round < 2; round++) {
            String run = "seed-" + seed + "-round-" + round;
            var writers = Writers.start(cluster.endpoints(), CONNECTIONS, run);
            try (writers) {
              writers.awaitAcknowledged(500 + new Random(seed).nextInt(500));
              cluster.members().forEach(MemberProcess::signalKill);
              cluster.members().forEach(MemberProcess::kill);
            }
            acks.addAll(writers.acks());
            cluster.startAll();
            StoreCheck.everyAckIsThere(cluster.endpoints().getFirst(), acks);
            StoreCheck.hashesAgree(cluster);
          }
        });
  }

  /** Returns the milliseconds from the kill to the first success of a write called after it. */
  private static long killAndRestart(
      ProcessCluster cluster, Writers writers, boolean leader, int other) {
    MemberProcess elected = Clusters.awaitLeader(cluster);
    MemberProcess victim = leader ? elected : cluster.member(other);
    writers.awaitMore(50);

    victim.kill();
    writers.mark();
    Duration pause =
        await()
            .pollInterval(Duration.ofMillis(10))
            .atMost(RESUMES_WITHIN)
            .until(writers::firstAnswerAfterMark, Optional::isPresent)
            .orElseThrow();

    victim.start();
    victim.awaitServing();
    return pause.toMillis();
  }
}
