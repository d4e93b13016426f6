package dev.keelson.server.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EntrySizesTest {
  /** Else the log that is kept for a follower would be many times larger than it may be. */
  @Test
  void aYearOfSmallEntriesDoesNotHideLargeOnes() {
    var sizes = new EntrySizes();
    assertThat(sizes.average()).isZero();
    for (int i = 0; i < 1_000; i++) {
      sizes.add(100_000, 30_000_000);
    }
    assertThat(sizes.average()).isBetween(290L, 300L);

    for (int i = 0; i < 300; i++) {
      sizes.add(1_000, 20_000_000);
    }

    assertThat(sizes.average()).isGreaterThan(15_000);
  }
}
