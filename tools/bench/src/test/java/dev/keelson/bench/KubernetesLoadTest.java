package dev.keelson.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class KubernetesLoadTest {
  @Test
  @Tag("full")
  void everyChangeIsGuardedAndToldToEachApiServer() {
    try (var server = FakeEtcd.start()) {
      var result = Console.load("kubernetes", server, "--nodes", "20", "--rate", "400");

      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(result.err()).contains("writing 140 keys", "listed after");
      assertThat(result.number("errors")).isZero();
      assertThat(result.number("conflicts")).isZero();
      assertThat(result.part("writeLatency").get("count")).isNotEqualTo(0);
      assertThat(result.part("readLatency").get("count")).isNotEqualTo(0);
      assertThat(result.part("eventLatency").get("count")).isNotEqualTo(0);
      assertThat(server.watchStreams()).isEqualTo(2 * 68);
    }
  }

  @Test
  void theRateIsThatOfTheNodes() {
    assertThat(KubernetesLoad.ratePerSecond(10_000)).isEqualTo(2_230);
  }

  @Test
  void nodesHaveABound() {
    var result = Console.run("kubernetes", "--nodes", "200001");

    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err()).contains("--nodes must be from 1 to 200000, not 200001");
  }
}
