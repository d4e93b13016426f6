package dev.keelson.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodVolumeTest {
  @Test
  void restoreRefusesToReplaceALink(@TempDir Path data, @TempDir Path other) throws IOException {
    Path link = Files.createDirectory(data.resolve("member")).resolve("wal");
    Files.createSymbolicLink(link, other);
    var volume = new PodVolume(new PosixDisk(), data, new Pods("http://127.0.0.1:238{}"));
    Files.createDirectories(volume.staging().resolve("member"));

    assertThatThrownBy(volume::commitStaging).hasMessageStartingWith(link + " is a link");

    assertThat(link).isSymbolicLink();
  }
}
