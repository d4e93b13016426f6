package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class StallLogTest {
  private static final String WORKING = "watch -5000 -5000 ok";

  private static StallLog log(String... lines) throws SuiteException {
    return StallLog.parse(List.of(lines));
  }

  @Test
  void callsCountByTheirStart() throws SuiteException {
    var log =
        log(
            "call -1000 900000 ok",
            "call 0 7000 ok",
            "call 2999000 7999000 \"context deadline exceeded\"",
            "call 3000000 3001000 \"unavailable\"",
            "stream 4000000 4000000 \"unavailable\"");

    assertThat(log.p99Millis(-10, 0)).isEqualTo(901);
    assertThat(log.p99Millis(0, 1_000)).isEqualTo(7);
    assertThat(log.failedCalls(0)).isEqualTo(2);
    assertThat(log.failedCalls(3_000)).isEqualTo(1);
  }

  @Test
  void fastFailureDoesNotLowerTheLatency() throws SuiteException {
    assertThat(log("call 0 1000 \"unavailable\"").p99Millis(0, 1)).isEqualTo(5_000);
  }

  @Test
  void silenceLastsUntilAnEventAnErrorOrTheEndOfTheFault() throws SuiteException {
    var resumed = log(WORKING, "watch 0 100000 ok", "watch 0 800000 ok");
    var ended = log(WORKING, "watch 0 200000 \"unavailable\"");
    var late = log(WORKING, "watch 0 100000 ok", "watch 0 5000000 ok");

    assertThat(resumed.silenceMillis("watch", 1_000)).isEqualTo(700);
    assertThat(ended.silenceMillis("watch", 1_000)).isEqualTo(200);
    assertThat(late.silenceMillis("watch", 1_000)).isEqualTo(900);
  }

  @Test
  void sessionsAreReportedSeparately() throws SuiteException {
    var log = log("pinned-session 1 1 \"the key was deleted\"", "session 1 1 ok");

    assertThat(log.survived("session")).isTrue();
    assertThat(log.survived("pinned-session")).isFalse();
  }

  @Test
  void incompleteOutputIsNoResult() {
    assertThatThrownBy(() -> log("call 1")).hasMessageContaining("call 1");
    assertThatThrownBy(() -> log().survived("session")).hasMessageContaining("did not report");
    assertThatThrownBy(() -> log().silenceMillis("watch", 1)).hasMessageContaining("did not work");
    assertThatThrownBy(() -> log(WORKING, "watch -1 -1 \"closed\"").silenceMillis("watch", 1))
        .hasMessageContaining("did not work");
  }
}
