package dev.keelson.client.recipe;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Competing queue consumers, in simulated time. */
@Tag("safety")
class ContentionTest {
  private static final int ELEMENTS = 1_000;

  private record Wakeup(long nanos, Contention consumer) {}

  static LongStream seeds() {
    return Seeds.of(ContentionTest.class, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void fewRequestsLoseEvenOnASlowCluster(long seed) {
    var random = new SplittableRandom(seed);
    for (long millis : new long[] {1, 15, 50, 100}) {
      assertThat(lostRequests(MILLISECONDS.toNanos(millis), random))
          .as("with requests of %d ms", millis)
          .isLessThan(2 * ELEMENTS);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void pausesAreLimitedAndShrinkAfterARecoveryOrAnIdleMinute(long seed) {
    var random = new SplittableRandom(seed);
    long minute = SECONDS.toNanos(60);
    for (boolean recovers : new boolean[] {false, true}) {
      var consumer = new Contention();
      consumer.recordRequest(-minute, 0);
      for (int i = 0; i < 100; i++) {
        consumer.lost();
        assertThat(consumer.randomPauseNanos(0, random)).isLessThan(SECONDS.toNanos(5));
      }

      if (recovers) {
        consumer.recordRequest(minute - MILLISECONDS.toNanos(1), minute);
      }

      assertThat(LongStream.generate(() -> consumer.randomPauseNanos(minute, random)).limit(100))
          .allMatch(nanos -> nanos < SECONDS.toNanos(1));
    }
  }

  /** Each element goes to the first of 32 consumers. Those that wake during its request lose. */
  private static int lostRequests(long requestNanos, SplittableRandom random) {
    var wakeups = new PriorityQueue<>(Comparator.comparingLong(Wakeup::nanos));
    for (int i = 0; i < 32; i++) {
      wakeups.add(new Wakeup(0, new Contention()));
    }
    int lost = 0;
    long claimedAt = 0;
    for (int won = 0; won < ELEMENTS; ) {
      Wakeup next = wakeups.remove();
      long end = next.nanos + requestNanos;
      next.consumer.recordRequest(next.nanos, end);
      if (next.nanos >= claimedAt) {
        claimedAt = end;
        next.consumer.won(0);
        won++;
      } else {
        next.consumer.lost();
        lost++;
      }
      long pause = next.consumer.randomPauseNanos(end, random);
      wakeups.add(new Wakeup(end + pause, next.consumer));
    }
    return lost;
  }
}
