package dev.keelson.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Repeats every run that once found a bug, reduced to the faults that it needs. */
@Tag("full")
@Tag("safety")
class SavedRunsTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  static List<String> saved() throws IOException, URISyntaxException {
    try (var files = Files.list(directory())) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static Path directory() throws URISyntaxException {
    return Path.of(requireNonNull(SavedRunsTest.class.getResource("/simulation")).toURI());
  }

  private static Plan plan(String name) throws IOException, URISyntaxException {
    return Plan.parse(Files.readString(directory().resolve(name)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("saved")
  void whatOnceWentWrongGoesWell(String name) throws IOException, URISyntaxException {
    var result = Simulation.run(plan(name));

    assertThat(result.failure().map(Simulation.Failure::report)).isEmpty();
  }

  @Test
  void corruptLastRecordLosesNoSyncedEntry() {
    assertThat(Simulation.run(49008200).failure()).isEmpty();
  }

  @Test
  void aRunIsTheSameAgain() throws IOException, URISyntaxException {
    var plan = plan(saved().getFirst());

    var result = Simulation.run(plan);
    var again = Simulation.run(plan);

    assertThat(again.hash()).isEqualTo(result.hash());
    assertThat(again.events()).isEqualTo(result.events());
  }
}
