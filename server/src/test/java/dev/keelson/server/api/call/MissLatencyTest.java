package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualClock;
import org.junit.jupiter.api.Test;

class MissLatencyTest {
  private final ManualClock clock = new ManualClock();
  private final MissLatency latency = new MissLatency(clock);

  @Test
  void eventLoopReadsOnlyAfterManyFastReadsAndStopsAtASlowOne() {
    assertThat(isLowAfter(50, 20_000)).isFalse();
    assertThat(isLowAfter(10_000, 20_000)).isTrue();
    assertThat(isLowAfter(1, 1_000_000)).isFalse();
  }

  @Test
  void oldMeasurementsExpire() {
    assertThat(isLowAfter(1_000, 20_000)).isTrue();

    clock.advance(1_000_000_000);

    assertThat(isLowAfter(0, 0)).isFalse();
    assertThat(isLowAfter(1, 20_000)).isFalse();
  }

  @Test
  void fastReadsDoNotHideAStall() {
    assertThat(isLowAfter(1, 200_000_000)).isFalse();
    assertThat(isLowAfter(10_000, 20_000)).isFalse();

    clock.advance(20_000_000_000L);

    assertThat(isLowAfter(1_000, 20_000)).isTrue();
  }

  private boolean isLowAfter(int reads, long nanos) {
    for (int i = 0; i < reads; i++) {
      long began = latency.now();
      clock.advance(nanos);
      latency.record(began);
    }
    return latency.isLow(latency.now());
  }
}
