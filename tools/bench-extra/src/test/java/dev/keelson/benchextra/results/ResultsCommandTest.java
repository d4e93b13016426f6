package dev.keelson.benchextra.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ResultsCommandTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --only=peek | 2 | production
          --rounds=2 | 2 | --rounds must be at least 3
          --data=/none/runs.jsonl | 1 | no runs are saved in /none/runs.jsonl
          """)
  void invalidOptionIsNamed(String option, int exitCode, String message) {
    var errors = new StringWriter();
    var command = new CommandLine(new ResultsCommand(Runs.ROOT)).setErr(new PrintWriter(errors));

    assertThat(command.execute("--render", option)).isEqualTo(exitCode);
    assertThat(errors.toString()).contains(message);
  }

  @Test
  void smokeRunsCannotBeMistakenForMeasurements() {
    for (var step : Step.values()) {
      assertThat(step.command(true)).isNotEqualTo(step.command(false));
    }
  }
}
