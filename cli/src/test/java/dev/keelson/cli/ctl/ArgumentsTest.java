package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Flags in all forms that etcdctl accepts. */
class ArgumentsTest {
  private static final List<Flag> FLAGS =
      List.of(
          Flag.on("prefix", "").shortened("p"),
          Flag.text("write-out", "simple", "").shortened("w"),
          Flag.number("limit", 0, ""),
          Flag.duration("dial-timeout", "2s", ""));

  private static Arguments parse(String line) throws CtlException {
    return Arguments.parse(List.of(line.split(" ")), FLAGS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a --prefix --write-out json b",
        "--prefix=true a b --write-out=json",
        "a -p b -w json",
        "a b -pwjson",
        "-p=1 -w=json a b"
      })
  void flagsMayStandAnywhereAndTakeTheirValueInManyWays(String line) throws CtlException {
    var arguments = parse(line);

    assertThat(arguments.words()).containsExactly("a", "b");
    assertThat(arguments.isOn("prefix")).isTrue();
    assertThat(arguments.text("write-out")).isEqualTo("json");
    assertThat(arguments.isGiven("limit")).isFalse();
    assertThat(arguments.number("limit")).isZero();
  }

  @Test
  void afterTwoDashesEverythingIsAWord() throws CtlException {
    var arguments = parse("a --prefix -- ls -l --prefix=x");

    assertThat(arguments.wordsBeforeDashes()).containsExactly("a");
    assertThat(arguments.wordsAfterDashes()).containsExactly("ls", "-l", "--prefix=x");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --prefx | unknown flag: --prefx; did you mean --prefix?
          -x | unknown shorthand flag: 'x' in -x
          --limit | flag needs an argument: --limit
          --limit=many | --limit=many: must be a number
          --prefix=maybe | --prefix=maybe: must be true or false
          --dial-timeout=5 | --dial-timeout=5: must be a duration such as 5s
          """)
  void aMistakeNamesTheFlagAndWhatItTakes(String line, String message) {
    assertThatThrownBy(() -> parse(line))
        .isInstanceOfSatisfying(
            CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(CtlException.FAILED))
        .hasMessage(message);
  }

  @Test
  void durationMayStartWithDecimalPoint() throws CtlException {
    assertThat(parse("--dial-timeout=.5s").duration("dial-timeout"))
        .isEqualTo(Duration.ofMillis(500));
  }
}
