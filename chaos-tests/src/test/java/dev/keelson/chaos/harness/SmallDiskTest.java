package dev.keelson.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.MissingPrivilege;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk is filled and emptied again, if this machine allows mounts. */
@Tag("full")
@Tag("safety")
class SmallDiskTest {
  private static final long LEFT = 8 << 20;

  @TempDir private Path directory;

  @Test
  void aDiskIsFilledAsFarAsWantedAndEmptiedAgain() throws IOException {
    Optional<SmallDisk> mounted = SmallDisk.mount(directory.resolve("disk"));
    MissingPrivilege.skipUnless(mounted.isPresent(), "needs the right to mount a tmpfs");
    try (var disk = mounted.get()) {
      long wide = disk.usableBytes();

      disk.fill(0);
      assertThat(disk.usableBytes()).isZero();
      disk.empty();
      disk.fill(LEFT);
      assertThat(disk.usableBytes()).isEqualTo(LEFT);
      disk.empty();

      assertThat(disk.usableBytes()).isEqualTo(wide);
    }
  }
}
