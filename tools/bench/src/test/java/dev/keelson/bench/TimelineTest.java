package dev.keelson.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.keelson.bench.report.Course;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimelineTest {
  private static final long MILLIS = 1_000_000;

  @Test
  void eachSecondHasItsOwnLatencies() {
    var timeline = new Timeline();
    timeline.answered(2 * MILLIS, 100 * MILLIS);
    timeline.answered(2 * MILLIS, 999 * MILLIS);
    timeline.answered(50 * MILLIS, 2_500 * MILLIS);

    var seconds = timeline.seconds(4, List.of(10.0, 20.0));

    assertThat(seconds).extracting(Course.Second::answers).containsExactly(2L, 0L, 1L, 0L);
    assertThat(seconds).extracting(Course.Second::memoryMiB).startsWith(10.0, 20.0, Double.NaN);
    assertThat(seconds.get(0).p50Micros()).isCloseTo(2_000, within(20.0));
    assertThat(seconds.get(1).p50Micros()).isNaN();
    assertThat(seconds.get(2).p99Micros()).isCloseTo(50_000, within(500.0));
  }

  @Test
  void longestGapMayBeAtTheBeginningAndAtTheEnd() {
    var timeline = new Timeline();
    timeline.answered(1, 700 * MILLIS);
    assertThat(timeline.longestGapNanos(1)).isEqualTo(700 * MILLIS);

    timeline.answered(1, 900 * MILLIS);
    assertThat(timeline.longestGapNanos(2)).isEqualTo(1_100 * MILLIS);
    assertThat(new Timeline().longestGapNanos(3)).isEqualTo(3_000 * MILLIS);
  }

  @Test
  void otherLoopsAnswersFallIntoTheGapsOfOne() {
    var sum = new Timeline();
    var silent = new Timeline();
    silent.answered(1, 900 * MILLIS);
    var busy = new Timeline();
    for (int i = 1; i < 10; i++) {
      busy.answered(1, 100L * i * MILLIS);
    }

    sum.add(silent);
    sum.add(busy);
    sum.add(new Timeline());

    assertThat(sum.longestGapNanos(1)).isEqualTo(100 * MILLIS);
    assertThat(sum.seconds(1, List.of()).getFirst().answers()).isEqualTo(10);
  }

  @Test
  void runOfADayKeepsTenMinutes() {
    var timeline = new Timeline();
    timeline.answered(1, 86_399_000 * MILLIS);

    assertThat(timeline.seconds(86_400, List.of())).hasSize(Timeline.MOST_SECONDS);
  }
}
