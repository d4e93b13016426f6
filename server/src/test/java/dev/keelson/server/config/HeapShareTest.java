package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.api.call.CallBudget;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeapShareTest {
  private static final long MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({"4096, 64, 64", "505, 64, 64", "240, 64, 32", "16, 64, 4", "16, 1, 1"})
  void sizesShrinkBelowTheUsualHeapOnly(long heap, long usual, long fitted) {
    assertThat(new HeapShare(heap * MIB).of(usual * MIB)).isEqualTo(fitted * MIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {512, 768, 1024})
  void aMemberFitsItsContainer(long limit) {
    long heap = limit * MIB / 2;
    var share = new HeapShare(heap);
    var resources =
        new ServerConfig.Resources(
            MIB,
            MIB,
            0,
            share.of(128 * MIB),
            share.of(64 * MIB),
            0,
            new ServerConfig.Scrub(0, 1),
            Optional.empty());

    assertThat(resources.memoryBytes(heap)).isLessThanOrEqualTo(limit * MIB);
  }

  @Test
  void aHeapBelowTheMinimumCausesAWarning() {
    assertThat(new HeapShare(176 * MIB).warning()).isEmpty();
    assertThat(new HeapShare(124 * MIB).warning().orElseThrow())
        .contains("a heap of 124 MiB", "384 MiB of memory");
  }

  @Test
  void theLargestRequestFitsBesideAnyHeap() {
    assertThat(CallBudget.fitting(120 * MIB, MIB).maxInboundBytes()).isEqualTo(16 * MIB);
    assertThat(CallBudget.fitting(120 * MIB, 20 * MIB).maxInboundBytes()).isEqualTo(40 * MIB);
  }
}
