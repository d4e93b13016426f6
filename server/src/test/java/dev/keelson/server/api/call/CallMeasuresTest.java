package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CallMeasuresTest {
  private static final String PUT = "etcdserverpb.KV/Put";

  @Test
  void callsAreTimedByTheGivenClock() {
    var now = new AtomicLong(-5);
    var put = new CallMeasures(Optional.of(now::get), null).method(PUT, "unary");

    long started = put.callStarted();
    now.addAndGet(7_000_000);
    put.callEnded(Status.Code.OK, started);

    var durations = put.durations().orElseThrow();
    assertThat(durations.upperBounds()).startsWith(0.005, 0.01, 0.025).endsWith(5, 10);
    assertThat(durations.counts()).startsWith(0, 1, 0);
    assertThat(durations.sum()).isEqualTo(0.007);
  }

  @Test
  void withoutAClockNoneIsTimed() {
    var put = new CallMeasures().method(PUT, "unary");

    put.callEnded(Status.Code.OK, put.callStarted());

    assertThat(put.durations()).isEmpty();
    assertThat(put.handled(Status.Code.OK.value())).isEqualTo(1);
  }
}
