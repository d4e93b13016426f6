package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The output of the command that runs seeds. */
@Tag("extended")
class SimulateCommandTest {
  private final StringWriter told = new StringWriter();

  private int simulate(String... arguments) {
    return new CommandLine(new SimulateCommand())
        .setOut(new PrintWriter(told, true))
        .execute(arguments);
  }

  @Test
  void tellsWhatWasDoneAndTheSeedToGoOnWith() {
    int status = simulate("--seed", "7", "--seeds", "2", "--threads", "2", "--replay", "8");

    assertThat(status).isZero();
    assertThat(told.toString())
        .contains("2 seeds")
        .contains("faults: ")
        .contains("1 replayed")
        .contains("0 failed")
        .contains("to continue: ./dev simulate --seed 9 --replay 8 --threads 2");
  }

  @Test
  void runsAPlanFromAFile(@TempDir Path directory) throws IOException {
    var file = Files.writeString(directory.resolve("a.run"), Plan.draw(3).text());

    int status = simulate("--run", file.toString());

    assertThat(status).isZero();
    assertThat(told.toString()).contains("1 seeds").contains("--run " + file);
  }

  @Test
  void keepGoingListsEveryFailedSeed() {
    var failure = new Simulation.Failure("I1", "I1: lost", new Error(), List.of(), List.of());
    var command =
        new SimulateCommand(
            plan ->
                new Simulation.Result(
                    plan,
                    5,
                    1,
                    0,
                    Map.of(),
                    Optional.of(failure).filter(_ -> plan.seed() % 2 == 1)));

    int status =
        new CommandLine(command)
            .setOut(new PrintWriter(told, true))
            .execute("--seeds=5", "--keep-going");

    assertThat(status).isOne();
    assertThat(told.toString())
        .contains("seed 1 failed at event 5: I1: lost", "seed 3 failed", "| 5 seeds", "2 failed");
  }

  @Test
  void fillsOneScenario() {
    int status = simulate("--template", "QUOTA", "--seeds", "1");

    assertThat(status).isZero();
    assertThat(told.toString()).contains("stores opened");
  }
}
