package dev.keelson.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallerLookupsTest {
  private final AtomicLong now = new AtomicLong();

  @Test
  void slowLookupFailsOneHandshakeAndServesTheNext() throws Exception {
    var lookups = new CallerLookups(Duration.ZERO, now::get);
    var answer = new CompletableFuture<Boolean>();

    assertThatThrownBy(() -> lookups.check("m1.test", answer::join))
        .hasMessageStartingWith("the DNS lookup of m1.test is slow");
    answer.complete(true);
    assertThat(retry(lookups)).isTrue();

    now.addAndGet(Duration.ofSeconds(31).toNanos());
    assertThat(retry(lookups)).isFalse();
  }

  /** Repeats a check whose own lookup finds nothing, until there is a result. */
  private static boolean retry(CallerLookups lookups) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        return lookups.check("m1.test", () -> false);
      } catch (CertificateRejection e) {
        Thread.onSpinWait();
      }
    }
    throw new AssertionError("no result");
  }

  @Test
  void quickResultIsNotKept() throws Exception {
    var lookups = new CallerLookups(Duration.ofMinutes(5), now::get);

    assertThat(lookups.check("m1.test", () -> false)).isFalse();
    assertThat(lookups.check("m1.test", () -> true)).isTrue();
  }
}
