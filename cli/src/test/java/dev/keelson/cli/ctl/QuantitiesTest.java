package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {
  @ParameterizedTest
  @CsvSource({
    "1048576, 1048576",
    "1GiB, 1073741824",
    "1Gi, 1073741824",
    "1G, 1000000000",
    "500mb, 500000000",
    "1.5 KiB, 1536",
    "100B, 100",
    "'1,000,000', 1000000",
    "50MiB/s, 52428800"
  })
  void parsesSizes(String text, long bytes) throws CtlException {
    assertThat(Quantities.size("read-rate", text)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", "0", "-1", "GiB", "1.5", "1,5GiB", "1XB", "1e9", "9000PiB", "1GiB/s", "0.0001k"
      })
  void invalidSizeIsRejectedWithAnExample(String text) {
    assertThatThrownBy(() -> Quantities.size("bytes", text))
        .isInstanceOfSatisfying(
            CtlException.class, e -> assertThat(e.line()).contains("--bytes", "such as 1GiB"));
  }

  @ParameterizedTest
  @CsvSource({"500, 500", "500/s, 500", "100k, 100000", "1.5M, 1500000", "500_000, 500000"})
  void parsesCounts(String text, long count) throws CtlException {
    assertThat(Quantities.count("write-rate", text)).isEqualTo(count);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1.5", "1GiB", "many", "9223372036854775808"})
  void invalidCountIsRejectedWithAnExample(String text) {
    assertThatThrownBy(() -> Quantities.count("keys", text))
        .isInstanceOfSatisfying(
            CtlException.class, e -> assertThat(e.line()).contains("such as 500"));
  }
}
