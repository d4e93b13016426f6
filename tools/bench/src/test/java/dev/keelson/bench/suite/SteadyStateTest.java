package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.bench.suite.SteadyState.Write;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyStateTest {
  private static List<Write> writes(int objects) {
    var random = new Random(1);
    return Stream.generate(() -> Write.next(objects, random)).limit(100_000).toList();
  }

  @Test
  void mostWritesChangeFewObjects() {
    var writes = writes(150_000);

    assertThat(writes.stream().filter(write -> write.object() < 2_000))
        .hasSizeBetween(49_000, 51_000)
        .allMatch(write -> write.maxBytes() == Write.LEASE_BYTES);
    assertThat(writes.stream().filter(write -> write.object() >= 5_000))
        .hasSizeBetween(4_500, 5_500)
        .allMatch(write -> write.maxBytes() == Pods.WHOLE);
    assertThat(writes.stream().filter(Write::renames))
        .hasSizeBetween(7_000, 8_000)
        .allMatch(write -> write.object() >= 2_000 && write.object() < 5_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 1_000, 10_000})
  void smallStoreGetsOnlyWritesOfItsObjects(int objects) {
    assertThat(writes(objects)).allMatch(write -> write.object() < objects);
  }

  @ParameterizedTest
  @CsvSource({"1000, 1400", "150000, 210000", "200000, 210000", "100000000, 100000000"})
  void storeGrowsToAtMost2GibForTheRecovery(int objects, int grown) {
    assertThat(SteadyState.grown(objects)).isEqualTo(grown);
  }
}
