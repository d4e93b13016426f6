package dev.keelson.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedSpoolTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(longs = {0, 50_000, 1 << 20})
  void sortsAgainAndAgainWithoutAVisibleFile(long memoryBytes) {
    var order = Comparator.comparing(Version::key, Version.KEY_ORDER);
    var random = new Random(memoryBytes);
    var added = new ArrayList<Version>();
    try (var spool =
        new SortedSpool<>(new SortedSpool.Space(directory, memoryBytes), order, Version::read)) {
      for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 300; i++) {
          String key = random.nextLong() + "k".repeat(random.nextInt(500));
          added.add(Version.deleted(TestStore.bytes(key), i));
          spool.add(added.getLast());
        }
        added.sort(order);

        assertThat(spool).containsExactlyElementsOf(added);
        assertThat(directory).isEmptyDirectory();
      }
    }
  }
}
