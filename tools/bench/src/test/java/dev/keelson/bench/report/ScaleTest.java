package dev.keelson.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;

class ScaleTest {
  private static List<String> ticks(Scale scale, double least, double most) {
    return scale.ticks(least, most).stream().map(Scale.Tick::text).toList();
  }

  @Test
  void linearTicksBeginAtZeroAndReachTheGreatestValue() {
    assertThat(ticks(Scale.LINEAR, 3, 18)).containsExactly("0", "5", "10", "15", "20");
    assertThat(ticks(Scale.LINEAR, 3, 1_425)).containsExactly("0", "500", "1,000", "1,500");
    assertThat(ticks(Scale.LINEAR, 0, 0)).containsExactly("0", "0.5", "1");
  }

  @Test
  void logarithmicTicksEncloseTheValues() {
    assertThat(ticks(Scale.LOGARITHMIC, 0.7, 25))
        .containsExactly("0.5", "1", "2", "5", "10", "20", "50");
    assertThat(ticks(Scale.LOGARITHMIC, 0.2, 5_000))
        .containsExactly("0.1", "1", "10", "100", "1,000", "10,000");
    assertThat(ticks(Scale.LOGARITHMIC, 5, 5)).containsExactly("5", "10");
    assertThat(ticks(Scale.LOGARITHMIC, 0, 1)).hasSizeLessThan(10);
  }

  @Test
  void eachFurtherNineIsAsFarAwayAsTheLast() {
    assertThat(Scale.NINES.place(0.9)).isCloseTo(1, within(1e-9));
    assertThat(Scale.NINES.place(0.99)).isCloseTo(2, within(1e-9));
    assertThat(Scale.NINES.place(0.9999)).isCloseTo(4, within(1e-9));
  }
}
