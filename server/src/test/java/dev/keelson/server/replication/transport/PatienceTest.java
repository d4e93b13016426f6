package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.server.replication.transport.TransportConfig.Timing;
import dev.keelson.testing.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How long the transport waits between attempts. */
@Tag("safety")
class PatienceTest {
  static LongStream seeds() {
    return Seeds.of(PatienceTest.class, 50);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void waitsDoubleWithJitterUpToTheLongest(long seed) {
    var backoff = new DialBackoff(Timing.defaults(), new SeededRandom(seed));
    for (long expected : new long[] {30, 60, 120, 240, 480, 500, 500, 500}) {
      assertThat(backoff.nextMillis(false)).isBetween(expected / 2, expected);
    }
    backoff.succeeded();
    assertThat(backoff.nextMillis(false)).isBetween(15L, 30L);
  }

  @Test
  void refusedDiallerWaitsLongerInTheEndAndNeverOverflows() {
    var backoff = new DialBackoff(Timing.defaults(), new SeededRandom(1));
    for (int i = 0; i < 100; i++) {
      assertThat(backoff.nextMillis(true)).isPositive();
    }
    assertThat(backoff.nextMillis(true)).isBetween(2500L, 5000L);
  }
}
