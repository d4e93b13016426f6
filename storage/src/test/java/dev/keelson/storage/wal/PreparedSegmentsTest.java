package dev.keelson.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.work.Round;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreparedSegmentsTest {
  private static final File DESCRIPTORS = new File("/proc/self/fd");

  @TempDir private Path directory;

  @Test
  void workerPausesAfterEachDeletedSegmentAndCloseFreesTheRest() throws IOException {
    assumeTrue(DESCRIPTORS.isDirectory(), "needs Linux");
    var worker = new ManualWorker();
    var config = WalConfig.DEFAULT.withSegmentBytes(1 << 10);
    try (var source = new PreparedSegments(new PosixDisk(), directory, config, _ -> {}, worker)) {
      source.expectDeletions();
      for (int i = 0; i < 20; i++) {
        source.delete(Files.createFile(directory.resolve(i + ".wal")));
      }
      assertThat(directory).isEmptyDirectory();
      assertThat(openSegments()).isEqualTo(16);

      for (int left = 15; left >= 0; left--) {
        assertThat(worker.run()).isPositive().isLessThan(Round.WHEN_WOKEN);
        assertThat(openSegments()).isEqualTo(left);
        assertThat(source.hasWork()).as("cuts the pause short").isFalse();
      }
      assertThat(worker.run()).isEqualTo(Round.WHEN_WOKEN);

      source.delete(Files.createFile(directory.resolve("last.wal")));
      assertThat(source.hasWork()).isTrue();
    }
    assertThat(openSegments()).isZero();
  }

  private long openSegments() throws IOException {
    String prefix = directory.toRealPath().toString();
    return Arrays.stream(DESCRIPTORS.listFiles())
        .map(PreparedSegmentsTest::target)
        .filter(target -> target.startsWith(prefix) && target.contains(".wal"))
        .count();
  }

  private static String target(File descriptor) {
    try {
      return Files.readSymbolicLink(descriptor.toPath()).toString();
    } catch (IOException e) {
      return ""; // closed since the listing
    }
  }
}
