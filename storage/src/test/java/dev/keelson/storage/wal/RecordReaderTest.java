package dev.keelson.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordReaderTest {
  private static final int FILE_BYTES = 300_003;

  /** At both ends of the file, and of the pieces in which it is compared. */
  @ParameterizedTest
  @ValueSource(ints = {0, 7, 65_535, 65_536, 262_143, 262_144, FILE_BYTES - 1})
  void oneBitAmongZerosIsFound(int at, @TempDir Path directory) throws IOException {
    byte[] content = new byte[FILE_BYTES];
    content[at] = 1;
    Path file = Files.write(directory.resolve("segment"), content);

    try (var window = new SegmentWindow(new PosixDisk().open(file, Disk.Mode.READ))) {
      var reader = new RecordReader(window, new RecordCodec(new WalIdentity(1, 2), 1), 0);

      assertThat(reader.isZeroFrom(0)).isFalse();
      assertThat(reader.isZeroFrom(at)).isFalse();
      assertThat(reader.isZeroFrom(at + 1L)).isTrue();
    }
  }
}
