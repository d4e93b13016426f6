package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected values are those of Go's {@code time.ParseDuration} and {@code Duration.String}. */
class GoDurationTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0, 0s",
    "+0, 0, 0s",
    "-0s, 0, 0s",
    "+5s, 5000000000, 5s",
    ".5s, 500000000, 500ms",
    "5.s, 5000000000, 5s",
    "1m30s, 90000000000, 1m30s",
    "1.5h, 5400000000000, 1h30m0s",
    "1s.5s, 1500000000, 1.5s",
    "2us500ns, 2500, 2.5µs",
    "1µs1μs, 2000, 2µs",
    "1.9ns1.9ns, 2, 2ns",
    "9223372036854775807ns, 9223372036854775807, 2562047h47m16.854775807s"
  })
  void parsesAndFormatsLikeGo(String text, long nanos, String formatted) {
    assertThat(GoDuration.parse(text)).hasValue(nanos);
    assertThat(GoDuration.text(Duration.ofNanos(nanos))).isEqualTo(formatted);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "+",
        "5",
        "00",
        "s",
        ".s",
        "5 s",
        "-1s",
        "1s+1s",
        "1..5s",
        "1e3s",
        "5x",
        "1d",
        "9223372036854775808ns",
        "2562047.8h",
        "2562047h48m"
      })
  void rejectsInvalidNegativeAndOverflowingDurations(String text) {
    assertThat(GoDuration.parse(text)).isEmpty();
  }
}
