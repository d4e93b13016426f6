package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A queue skips its delayed elements for as long as this signal is silent. */
class SignalUntilTest extends Contract {
  private static final WatchSpec SPEC = WatchSpec.of(KeyRange.prefix("keys/"));

  private final Semaphore signals = new Semaphore(0);

  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  @Test
  void signalRepeatsWhileTheWatchCannotResume() throws Exception {
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cut = builder().endpoints(proxy.endpoint()).build()) {
      var expiry = Deadline.in(Duration.ofHours(1));
      Watcher watch = cut.coordination().signalUntil(SPEC, expiry, signals::release);
      signals.acquire();

      // Only the request that creates the watch is refused.
      proxy.refuseRequestsWith("keys0");

      assertThat(signals.tryAcquire(3, 2, TimeUnit.MINUTES)).isTrue();
      watch.close();
    }
  }
}
