package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Uses the client and all recipes while members are killed, paused and cut off: for two rounds, or
 * for {@code -Dkeelson.soak.seconds}. The seed determines the faults, but not their exact moment.
 */
@Tag("full")
@Tag("safety")
class ClientSoakTest {
  private static final Duration LENGTH =
      Duration.ofSeconds(Long.getLong("keelson.soak.seconds", 20));

  static LongStream seeds() {
    return Seeds.of(ClientSoakTest.class, 1, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Timeout(36_000)
  void everythingIsAsDocumentedWhileMembersFail(long seed) throws Exception {
    soak(seed);

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              assertThat(Thread.getAllStackTraces().keySet().stream().map(Thread::getName))
                  .noneMatch(name -> name.startsWith("keelson-") || name.startsWith("soak-"));
              assertThat(Holdings.of("dev.keelson.client."))
                  .doesNotContainKeys(
                      "dev.keelson.client.Calls",
                      "dev.keelson.client.CallFuture",
                      "dev.keelson.client.Endpoint",
                      "dev.keelson.client.KeelsonClient",
                      "dev.keelson.client.KeptLease",
                      "dev.keelson.client.UnaryCall",
                      "dev.keelson.client.WatchSubscription",
                      "dev.keelson.client.cache.Cache",
                      "dev.keelson.client.recipe.Ownership");
            });
  }

  /** A method of its own, so that no local variable of the test keeps the soak's objects alive. */
  private static void soak(long seed) throws Exception {
    long start = System.nanoTime();
    try (var soak = new Soak(seed)) {
      int rounds = 0;
      do {
        soak.round();
        rounds++;
      } while (System.nanoTime() - start < LENGTH.toNanos());
      System.out.printf("seed %d: %d rounds, %s%n", seed, rounds, soak.summary());
    }
  }
}
