package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class SuiteCommandTest {
  private final StringWriter text = new StringWriter();

  private int run(String... arguments) {
    var started = new ArrayList<List<String>>();
    Generator generator =
        load -> {
          started.add(load);
          throw new SuiteException("must not run");
        };
    int exitCode =
        new CommandLine(new SuiteCommand(generator))
            .setOut(new PrintWriter(text))
            .setErr(new PrintWriter(text))
            .execute(arguments);
    assertThat(started).isEmpty();
    return exitCode;
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --rounds 0 | --rounds must be from 1 to 100, not 0
          --minutes 0 | --minutes must be from 1 to 10000, not 0
          --minutes 1 | --minutes 1 is too short for 3 rounds
          --loads put,pat | there is no 'pat', only idle, put-1000-start, put-start
          --peer= | --peer must be a command
          """)
  void wrongValueIsNamedBeforeAnythingStarts(String arguments, String message) {
    assertThat(run(arguments.split(" "))).isEqualTo(2);
    assertThat(text.toString()).contains(message);
  }

  @Test
  void helpListsTheLoads() {
    assertThat(run("--help")).isZero();
    assertThat(text.toString()).contains("--peer=COMMAND", "lease-keepalive", "results.html");
  }

  @Test
  void directoryThatDoesNotExistIsNamed() {
    assertThat(run("--data-dir=/none")).isEqualTo(1);
    assertThat(text.toString()).contains("there is no directory /none");
  }
}
