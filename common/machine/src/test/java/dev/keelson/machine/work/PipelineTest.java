package dev.keelson.machine.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PipelineTest {
  @Test
  void closeWaitsForAllTasksWhichRunInOrderWithFewPending() {
    var done = new ArrayList<Integer>();
    var count = new AtomicInteger();
    try (var pipeline = new Pipeline("test")) {
      for (int i = 0; i < 2_000; i++) {
        int number = i;
        pipeline.add(
            () -> {
              done.add(number);
              count.incrementAndGet();
            });
        assertThat(number - count.get()).isLessThan(8);
      }
    }

    assertThat(done).isEqualTo(IntStream.range(0, 2_000).boxed().toList());
  }

  @Test
  void failureSkipsLaterTasksAndIsThrownAtEachWait() {
    var failure = new IllegalStateException();
    var later = new AtomicInteger();
    try (var pipeline = new Pipeline("test")) {
      pipeline.add(
          () -> {
            throw failure;
          });
      pipeline.add(later::incrementAndGet);

      assertThatThrownBy(pipeline::await).isSameAs(failure);
      assertThatThrownBy(pipeline::await).isSameAs(failure);
    }

    assertThat(later).hasValue(0);
  }
}
