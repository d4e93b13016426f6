package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a crash before the first flush, only the WAL holds the acknowledged writes. */
class WalLocationTest {
  @TempDir private Path live;
  @TempDir private Path directory;

  @Test
  void aNewWalDirIsRefusedUntilTheWalIsMovedThere() throws StartException, IOException {
    Path wal = directory.resolve("fast-disk");
    writeAndCrash();

    try (var cluster = new TestCluster(directory, 1, "--wal-dir=" + wal)) {
      Path original = cluster.home(0).resolve("wal");
      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("this member's WAL is in " + original);
      assertThat(wal).doesNotExist();

      Files.move(original, wal);
      cluster.start(0);
      assertThat(cluster.client(0).get("k")).isEqualTo("1");
    }
  }

  @Test
  void aForgottenWalDirIsRefusedUntilTheWalIsMovedBack() throws StartException, IOException {
    Path wal = directory.resolve("fast-disk");
    writeAndCrash("--wal-dir=" + live.resolve("fast-disk"));

    try (var cluster = new TestCluster(directory, 1)) {
      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("this member ran with --wal-dir");

      Files.move(wal, cluster.home(0).resolve("wal"));
      cluster.start(0);
      assertThat(cluster.client(0).get("k")).isEqualTo("1");
    }
  }

  @Test
  void aMissingWalIsRefusedUntilItIsBack() throws StartException, IOException {
    writeAndCrash();

    try (var cluster = new TestCluster(directory, 1)) {
      Path wal = cluster.home(0).resolve("wal");
      Path unmounted = Files.move(wal, directory.resolve("unmounted"));
      assertThatThrownBy(() -> cluster.start(0))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("holds no WAL");

      Files.move(unmounted, wal);
      cluster.start(0);
      assertThat(cluster.client(0).get("k")).isEqualTo("1");
    }
  }

  /** Copies the files of a running member, because even a kill in this JVM flushes the store. */
  private void writeAndCrash(String... flags) throws StartException, IOException {
    try (var cluster = new TestCluster(live, 1, flags).startAll()) {
      cluster.client(0).put("k", "1");
      try (var files = Files.walk(live)) {
        for (Path file : files.skip(1).toList()) {
          Files.copy(file, directory.resolve(live.relativize(file)));
        }
      }
    }
  }
}
