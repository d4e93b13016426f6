package dev.keelson.benchextra.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.benchextra.results.OtherLoad.Usage;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OtherLoadTest {
  @Test
  void processesThatExitNeitherHideNorInflateTheLoad() {
    var before =
        new OtherLoad(
            0,
            5,
            Map.of(
                1L, new Usage(0, 10),
                2L, new Usage(1, 90_000), // a daemon that exits
                3L, new Usage(1, 100), // a shell
                4L, new Usage(3, 5_000))); // its child, which uses 30 more ticks and exits
    var after =
        new OtherLoad(
            1_000_000_000,
            15,
            Map.of(1L, new Usage(0, 10), 3L, new Usage(1, 5_130), 5L, new Usage(3, 20)));

    assertThat(after.shareSince(before, 2)).isEqualTo((30 + 20 + 10) / 200.0);
  }
}
