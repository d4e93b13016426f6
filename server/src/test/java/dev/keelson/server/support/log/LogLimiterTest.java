package dev.keelson.server.support.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LogLimiterTest {
  @Test
  void oneLineASecondPassesAndSaysHowManyDidNot() {
    var now = new AtomicLong(Long.MAX_VALUE - 500_000_000L);
    var limiter = new LogLimiter(now::get);
    assertThat(limiter.admit("refused")).hasValue(0);
    now.addAndGet(999_999_999L);
    assertThat(limiter.admit("refused")).isEmpty();
    assertThat(limiter.admit("refused")).isEmpty();
    now.addAndGet(1);
    assertThat(limiter.admit("refused")).hasValue(2);
    assertThat(limiter.admit("refused")).isEmpty();
  }

  @Test
  void lineOfOneKindDoesNotHoldBackAnother() {
    var limiter = new LogLimiter(() -> 7);
    assertThat(limiter.admit("refused")).hasValue(0);
    assertThat(limiter.admit("refused")).isEmpty();
    assertThat(limiter.admit("bad frame")).hasValue(0);
    assertThat(limiter.admit("bad frame")).isEmpty();
  }

  @Test
  @Tag("MEM-bound")
  void kindThatWasSilentLongestIsForgottenAmongTooMany() {
    var limiter = new LogLimiter(() -> 7);
    limiter.admit("silent");
    limiter.admit("repeated");
    for (int i = 0; i < LogLimiter.MAX_KINDS - 1; i++) {
      limiter.admit("repeated");
      limiter.admit("kind " + i);
    }
    assertThat(limiter.admit("repeated")).isEmpty();
    assertThat(limiter.admit("silent")).hasValue(0);
  }
}
