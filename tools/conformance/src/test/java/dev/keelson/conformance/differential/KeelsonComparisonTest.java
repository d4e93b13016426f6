package dev.keelson.conformance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.conformance.EmbeddedMembers;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the same random requests to Keelson members and to the machine's etcd, and compares answers
 * and event streams field by field.
 */
@Tag("full")
@Tag("safety")
class KeelsonComparisonTest {
  private static final int LANES = 4;
  private static final int COMMANDS_EACH =
      Integer.getInteger("keelson.commands", Tier.choose(4_000, 8_000)) / LANES;

  @TempDir private Path directory;

  static LongStream seeds() {
    return Seeds.of(KeelsonComparisonTest.class, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void keelsonAnswersAsEtcdDoes(long seed) {
    External.needsEtcd();
    List<ProcessCluster> etcds = new ArrayList<>();
    List<EmbeddedCluster> keelsons = new ArrayList<>();
    try {
      for (int lane = 0; lane < LANES; lane++) {
        etcds.add(ProcessCluster.start(new Program.Etcd(External.REFERENCE_ETCD), 1, List.of()));
        keelsons.add(new EmbeddedMembers(directory).start(1, List.of()));
      }
      long start = System.nanoTime();
      List<Comparison.Verdict> verdicts =
          Lanes.run(
              etcds.stream().map(c -> c.endpoints().getFirst()).toList(),
              keelsons.stream().map(c -> c.endpoints().getFirst()).toList(),
              seed,
              COMMANDS_EACH);

      assertThat(verdicts)
          .allSatisfy(
              verdict ->
                  assertThat(verdict.difference())
                      .as("seed %d, after %d commands", seed, verdict.commands())
                      .isEmpty());
      assertThat(verdicts).allMatch(verdict -> verdict.commands() == COMMANDS_EACH);
      assertThat(verdicts)
          .allMatch(v -> v.refused() > v.commands() / 50 && v.refused() < v.commands() / 2);
      System.out.printf(
          "seed=%d commands=%d refused=%d took=%s%n",
          seed,
          verdicts.stream().mapToInt(Comparison.Verdict::commands).sum(),
          verdicts.stream().mapToInt(Comparison.Verdict::refused).sum(),
          Duration.ofNanos(System.nanoTime() - start));
    } finally {
      keelsons.forEach(EmbeddedCluster::close);
      etcds.forEach(ProcessCluster::close);
    }
  }
}
