package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CallTimeoutTest {
  @ParameterizedTest
  @CsvSource({
    "5S, 5000000000",
    "250m, 250000000",
    "4999876u, 4999876000",
    "7n, 7",
    "2M, 120000000000",
    "1H, 3600000000000",
    "99999999H, 31536000000000000", // a year is long enough
  })
  void isANumberAndAUnit(String text, long nanos) {
    assertThat(CallTimeout.nanos(text)).hasValue(nanos);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "S", "5", "5s", "-5S", "123456789S", "5.5S", "٥S"})
  void anythingElseMeansNothing(String text) {
    assertThat(CallTimeout.nanos(text)).isEqualTo(OptionalLong.empty());
  }
}
