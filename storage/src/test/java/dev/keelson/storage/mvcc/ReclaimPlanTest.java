package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.ValueRange;
import dev.keelson.testing.Seeds;
import java.util.ArrayList;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("safety")
class ReclaimPlanTest {
  private static final double MAX_SHARE = 0.1;

  static LongStream seeds() {
    return Seeds.of(ReclaimPlanTest.class, 20);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void planLeavesLittleGarbageAndCopiesLessThanAFullRewriteForEachFreedByte(long seed) {
    var random = new Random(seed);
    var live = new long[random.nextInt(1, 40)];
    var garbage = new long[live.length];
    var ranges = new ArrayList<ValueRange>();
    for (int i = 0; i < live.length; i++) {
      live[i] = random.nextInt(4) == 0 ? 0 : random.nextLong(1, 1 << 26);
      garbage[i] = random.nextBoolean() ? 0 : random.nextLong(1L << random.nextInt(16, 28));
      var key = Bytes.wrap(new byte[] {(byte) i});
      ranges.add(new ValueRange(key, key, live[i] + garbage[i]));
    }

    var plan = ReclaimPlan.of(ranges, live, MAX_SHARE);

    double copied = 0;
    double freed = 0;
    for (var range : plan.ranges()) {
      for (int i = range.first().toArray()[0]; i <= range.last().toArray()[0]; i++) {
        assertThat(garbage[i]).isPositive();
        copied += live[i];
        freed += garbage[i];
      }
    }
    double allLive = LongStream.of(live).sum();
    double allGarbage = LongStream.of(garbage).sum();
    assertThat(allGarbage - freed).isLessThanOrEqualTo(MAX_SHARE * allLive);
    assertThat(plan.remainingShare()).isEqualTo((allGarbage - freed) / Math.max(1, allLive));
    assertThat(copied * allGarbage).isLessThanOrEqualTo(allLive * freed);
  }
}
