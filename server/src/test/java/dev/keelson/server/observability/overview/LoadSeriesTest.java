package dev.keelson.server.observability.overview;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.replication.replica.PendingProposals;
import dev.keelson.server.support.measure.Distribution;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoadSeriesTest {
  /** The beginning of a minute. */
  private static final long START = 1_800_000_000;

  private static final int DAY = 86_400;

  private static final class Member {
    final LoadSeries series = new LoadSeries();
    final Distribution writes = PendingProposals.newDurations();
    long reads;

    void serve(long second, int readCount, int writeCount, int writeMillis) {
      reads += readCount;
      for (int i = 0; i < writeCount; i++) {
        writes.record(writeMillis * 1_000_000L);
      }
      series.sample(second, reads, writes.counts());
    }
  }

  @Test
  void percentilesAreThoseOfAllMembersWritesTogether() {
    var fast = new Member();
    var slow = new Member();
    fast.serve(START + 1, 5, 90, 1);
    slow.serve(START + 1, 7, 10, 100);
    slow.serve(START + 2, 1, 0, 0);
    long now = START + 4;

    var steps = Stream.of(fast, slow).flatMap(one -> one.series.steps(900, now).stream()).toList();
    var series = LoadSeries.merge(steps, 900, START, now);

    assertThat(series.getStartMillis()).isEqualTo(START * 1_000);
    assertThat(series.getReadsPerSecondList()).containsExactly(0f, 12f, 1f);
    assertThat(series.getWritesPerSecondList()).containsExactly(0f, 100f, 0f);
    assertThat(series.getWriteMedianMillis(1)).isBetween(0.7f, 1.42f);
    assertThat(series.getWriteP99Millis(1)).isBetween(70f, 142f);
    assertThat(series.getWriteP99Millis(2)).isZero();
  }

  @Test
  void incompleteMinutesHaveTheirTrueRate() {
    var member = new Member();
    long now = START + 135;
    for (long second = START + 30; second < now; second++) {
      member.serve(second, 10, 2, 1);
    }

    var series = LoadSeries.merge(member.series.steps(3_600, now), 3_600, START + 30, now);

    assertThat(series.getStepSeconds()).isEqualTo(60);
    assertThat(series.getReadsPerSecondList()).containsExactly(10f, 10f, 10f);
    assertThat(series.getWritesPerSecondList()).containsExactly(2f, 2f, 2f);
  }

  @Test
  void oldStepsAreDroppedAndIdleStepsAreNotKept() {
    var busy = new Member();
    var idle = new Member();
    long now = START + 2 * DAY;
    for (long second = START; second < now; second += second < now - 1_200 ? 60 : 1) {
      busy.serve(second, 1, 0, 0);
      idle.serve(second, 0, 0, 0);
    }

    assertThat(busy.series.steps(900, START)).hasSize(901);
    assertThat(busy.series.steps(DAY, START)).hasSize(1_441);
    assertThat(idle.series.steps(DAY, START)).isEmpty();
    assertThat(
            LoadSeries.merge(busy.series.steps(900, now), 900, START, now).getReadsPerSecondList())
        .hasSize(900)
        .containsOnly(1f);
  }

  @Test
  void clockThatWasSetBackGivesAnEmptySeries() {
    var member = new Member();
    member.serve(START + 5, 1, 1, 1);

    var series = LoadSeries.merge(member.series.steps(DAY, START - 10), DAY, START, START - 10);

    assertThat(series.getReadsPerSecondList()).isEmpty();
  }
}
