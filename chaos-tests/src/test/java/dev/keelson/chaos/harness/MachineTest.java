package dev.keelson.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process sees the altered clock, and its syncs are slow. */
@Tag("full")
@Tag("safety")
class MachineTest {
  @TempDir private Path directory;

  /** Prints the time and syncs once. */
  static final class Asked {
    private Asked() {}

    @SuppressWarnings("SystemOut") // read by the test
    public static void main(String[] files) throws IOException {
      System.out.println(Instant.now());
      try (var file =
          FileChannel.open(
              Path.of(files[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        file.force(false);
      }
    }
  }

  @Test
  void aProcessIsToldAnotherTimeAndWaitsForItsDisk() throws IOException {
    Optional<Path> library = Machine.library(directory);
    Assumptions.assumeTrue(library.isPresent(), "needs Linux and a C compiler");
    try (var machine = Machine.of(library.get(), directory.resolve("machine"))) {
      machine.shiftClock(Duration.ofDays(3_650));
      machine.slowSyncs(Duration.ofMillis(1));

      Instant told = ask(machine);

      assertThat(told).isAfter(Instant.now().plus(Duration.ofDays(3_600)));
      assertThat(machine.wrongTimes()).isPositive();
      assertThat(machine.slowSyncs()).isEqualTo(1);

      machine.shiftClock(Duration.ZERO);
      machine.slowSyncs(Duration.ZERO);

      assertThat(ask(machine)).isBefore(Instant.now().plus(Duration.ofDays(1)));
      assertThat(machine.slowSyncs()).isEqualTo(1);
    }
  }

  private Instant ask(Machine machine) throws IOException {
    Path log = directory.resolve("asked.log");
    Files.deleteIfExists(log);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var process =
        new TestProcess(
            List.of(
                java,
                "-cp",
                System.getProperty("java.class.path"),
                Asked.class.getName(),
                directory.resolve("file").toString()),
            machine.variables(),
            log);
    process.start();
    assertThat(process.awaitExit()).as(process.logTail()).isZero();
    return Instant.parse(Files.readString(log).strip());
  }
}
