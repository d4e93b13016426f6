package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.bench.suite.WriteProbe.Write;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WriteProbeTest {
  private static final long MILLI = 1_000_000;

  @Test
  void aGapBeginsWithTheFaultAtTheEarliest() {
    var writes =
        List.of(
            new Write(0, 10 * MILLI),
            new Write(950 * MILLI, 1_500 * MILLI),
            new Write(900 * MILLI, 1_300 * MILLI));

    assertThat(WriteProbe.longestGapMillis(writes, 1_000 * MILLI)).isEqualTo(300);
    assertThat(WriteProbe.longestGapMillis(writes, 1_250 * MILLI)).isEqualTo(200);
  }

  @Test
  void theTailLeavesEarlierWritesOut() {
    var writes =
        LongStream.rangeClosed(-50, 200).mapToObj(i -> new Write(i, i + i * MILLI)).toList();

    assertThat(WriteProbe.p99Millis(writes, 1)).isEqualTo(198);
  }
}
