package dev.keelson.benchextra.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ResultsCommandTest {
  private static Sizes sizes(String... arguments) {
    return CommandLine.populateCommand(new Sizes(), arguments);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --only=peek | 2 | unknown step 'peek'; choose from light, peak
          --rounds=0 | 2 | --rounds must be from 1 to 100, not 0
          --keys=0 | 2 | --keys must be from 1
          --chaos-minutes=NaN | 2 | --chaos-minutes must be from 0
          --data=/none/runs.jsonl | 1 | no runs are saved in /none/runs.jsonl
          """)
  void invalidOptionIsNamed(String option, int exitCode, String message) {
    var errors = new StringWriter();
    var command = new CommandLine(new ResultsCommand(Runs.ROOT)).setErr(new PrintWriter(errors));

    assertThat(command.execute("--render", option)).isEqualTo(exitCode);
    assertThat(errors.toString()).contains(message);
  }

  @Test
  void profilesChooseStepsAndRounds() {
    assertThat(sizes().steps())
        .containsExactlyElementsOf(EnumSet.complementOf(EnumSet.of(Step.RETEST)));
    assertThat(sizes().rounds(Step.TIMELINE)).isEqualTo(5);
    assertThat(sizes("--short").steps())
        .contains(Step.CLIENT)
        .doesNotContain(Step.LARGE, Step.CHAOS);
    assertThat(sizes("--short").rounds(Step.LIGHT)).isEqualTo(3);
    assertThat(sizes("--short").rounds(Step.CONTROL_PLANE)).isEqualTo(1);
    assertThat(sizes("--short", "--only=faults").steps())
        .containsExactly(Step.SIMULATOR, Step.CHAOS);
    assertThat(sizes("--short", "--only=control-plane", "--rounds=3").rounds(Step.CONTROL_PLANE))
        .isEqualTo(3);
  }
}
