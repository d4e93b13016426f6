package dev.keelson.etcd.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.etcd.Samples;
import dev.keelson.etcd.bolt.BoltException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDigestTest {
  @TempDir Path folder;

  @Test
  void etcdsSnapshotsEndWithTheirDigest() throws IOException {
    for (String name : Samples.SNAPSHOTS) {
      Path file = Samples.snapshot(name, folder);

      assertThat(SnapshotDigest.isPresent(Files.size(file))).isTrue();
      assertThatCode(() -> SnapshotDigest.check(file)).doesNotThrowAnyException();
    }
  }

  @Test
  void oneChangedBitIsFound() throws IOException {
    byte[] bytes = Samples.snapshot("full-3.7.1");
    bytes[bytes.length / 2] ^= 1;
    Path file = Files.write(folder.resolve("changed.db"), bytes);

    assertThatThrownBy(() -> SnapshotDigest.check(file))
        .isInstanceOf(BoltException.class)
        .hasMessageContaining("digest: expected sha256 ")
        .hasMessageEndingWith(": the file is corrupt");
  }
}
