package dev.keelson.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A schedule depends on its seed alone, and contains every kind of fault. */
class ScheduleTest {
  private static final List<FaultKind> KINDS = List.of(FaultKind.values());

  @Test
  void theSameSeedBreaksTheSameThings() {
    assertThat(Schedule.draw(7, KINDS, Duration.ofMinutes(5)))
        .isEqualTo(Schedule.draw(7, KINDS, Duration.ofMinutes(5)))
        .isNotEqualTo(Schedule.draw(8, KINDS, Duration.ofMinutes(5)));
  }

  @Test
  void everyKindComesOnceBeforeAnyComesAgain() {
    for (long seed = 0; seed < 100; seed++) {
      Set<FaultKind> seen = new HashSet<>();
      for (var step : Schedule.draw(seed, KINDS, Duration.ofMinutes(20)).steps()) {
        for (FaultKind kind : step.kinds()) {
          if (seen.size() < KINDS.size()) {
            assertThat(seen.add(kind)).as("seed %d, %s", seed, kind).isTrue();
          }
        }
      }
      assertThat(seen).hasSize(KINDS.size());
    }
  }

  /** No member can be removed while another one is unreachable: the run would only wait. */
  @Test
  void membersAreExchangedWhileTheOthersAreWell() {
    for (long seed = 0; seed < 100; seed++) {
      for (var step : Schedule.draw(seed, KINDS, Duration.ofMinutes(5)).steps()) {
        if (step.kinds().contains(FaultKind.EXCHANGE_FOLLOWER)) {
          assertThat(step.kinds()).as("seed %d", seed).hasSize(1);
        }
      }
    }
  }

  @Test
  void someFaultsHoldLongWhereThereIsTime() {
    assertThat(lengths(Duration.ofSeconds(20))).allMatch(lasts -> lasts.toSeconds() < 5);
    assertThat(lengths(Duration.ofMinutes(2)))
        .contains(Duration.ofSeconds(10), Duration.ofMinutes(1));
  }

  private static Set<Duration> lengths(Duration total) {
    return LongStream.range(0, 100)
        .boxed()
        .flatMap(seed -> Schedule.draw(seed, KINDS, total).steps().stream())
        .map(Schedule.Step::lasts)
        .collect(Collectors.toSet());
  }
}
