package dev.keelson.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class SyncedEndTest {
  /** A member ignores a file that it cannot parse, so opening released data would not show this. */
  @Test
  void readsFormat1AsRelease030WroteIt() throws IOException {
    Path directory = Path.of("/wal");
    var disk = new SimulatedDisk(1);
    disk.createDirectories(directory);
    disk.plant(
        directory.resolve("SYNCED"),
        HexFormat.of()
            .parseHex(
                "000000018cc9da78b36d1115ac7c97ef0ec193b0"
                    + "00000000000000010000000000002d18a6689c35"));
    var identity = new WalIdentity(0x8cc9da78b36d1115L, 0xac7c97ef0ec193b0L);

    assertThat(SyncedEnd.read(disk, directory, identity))
        .contains(new SyncedEnd.Position(1, 0x2d18));
  }
}
