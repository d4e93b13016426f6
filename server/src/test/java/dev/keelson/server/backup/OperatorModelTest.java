package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the {@link OperatorModel} on a directory, and on one that behaves like a bucket. */
@Tag("full")
@Tag("safety")
class OperatorModelTest {
  /** These saved seeds reach their bugs only without crashes and a misbehaving location. */
  private static final Set<Long> UNDISTURBED =
      Set.of(
          743445767L,
          813069219L,
          813069234L,
          520504903L,
          520504997L,
          878237813L,
          651449851L,
          86069822L,
          741825154L);

  @TempDir private Path folder;

  static LongStream seeds() {
    return Seeds.of(OperatorModelTest.class, 2, 60);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyRestoreEqualsItsTimelineOrRefuses(long seed) throws IOException {
    var model =
        new OperatorModel(
            seed,
            folder,
            keys -> new RecordingPlace(folder.resolve("backups"), seed % 2 == 0, _ -> {}, keys));

    // In a few runs, the location never works, which the members must then have reported.
    var counts = model.run(120, !UNDISTURBED.contains(seed));
    System.out.println("Seed " + seed + ": " + counts);
    assertThat(counts.keySet()).containsAnyOf("timelines", "reported problems");
  }

  @Test
  void anOrdinaryRunWritesBackups() throws IOException {
    Path backups = folder.resolve("backups");
    var model =
        new OperatorModel(1, folder, keys -> new RecordingPlace(backups, false, _ -> {}, keys));

    assertThat(model.run(120)).containsKey("timelines");
  }
}
