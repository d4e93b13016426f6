package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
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
          --loads put,pat | unknown load 'pat'; choose from idle, put-1000-start, put-start
          --seconds 0 | --seconds must be from 1 to 360, not 0
          --busy 257 | --busy must be from 0 to 256, not 257
          --keys 0 | --keys must be from 1
          --memory -1 | --memory must be from 0
          --loads stalls | the load stalls requires --stall-tool
          --peer= | --peer must be a command
          """)
  void wrongValueIsNamedBeforeAnythingStarts(String arguments, String message) {
    assertThat(run(arguments.split(" "))).isEqualTo(2);
    assertThat(text.toString()).contains(message);
  }

  @Test
  void savedResultsAreRenderedWithoutMeasuring(@TempDir Path directory) throws IOException {
    String json = ResultJson.of(Results.ofPuts());

    assertThat(run("--render=" + Files.writeString(directory.resolve("a"), json))).isZero();
    assertThat(text.toString()).isEqualTo(ResultMarkdown.of(json));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "[]", "{}", "{\"stores\":[]}"})
  void otherFilesAreNotRendered(String json, @TempDir Path directory) throws IOException {
    assertThat(run("--render=" + Files.writeString(directory.resolve("a"), json))).isEqualTo(1);
    assertThat(text.toString()).contains("it is not a results.json");
  }

  @Test
  void helpListsTheLoads() {
    assertThat(run("--help")).isZero();
    assertThat(text.toString()).contains("--peer=COMMAND", "lease-keepalive", "results.html");
  }

  @Test
  void directoryThatDoesNotExistIsNamed() {
    assertThat(run("--data-dir=/none")).isEqualTo(1);
    assertThat(text.toString()).contains("no such directory: /none");
  }
}
