package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.raft.LogPosition;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.datadir.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a crash before the first flush, only the WAL holds the acknowledged writes. */
class WalLocationTest {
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
    writeAndCrash("--wal-dir=" + wal);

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

  /**
   * Leaves a WAL with a write and a store without it. Even a kill in this JVM flushes the store, so
   * the store is put back as it was before the member first ran. Files are copied only while
   * nothing has them open.
   */
  private void writeAndCrash(String... flags) throws StartException, IOException {
    try (var cluster = new TestCluster(directory, 1, flags)) {
      var config = cluster.config(0);
      var context =
          Machine.own(config).startupContext((_, _) -> Optional.empty(), MemberEvents.NONE);
      try (var storage = StartupExecutor.open(config, context)) {
        assertThat(storage.store().current().applied()).isEqualTo(LogPosition.ZERO);
      }
      Path state = cluster.home(0).resolve(DataDirectory.STORE);
      Path unflushed = directory.resolve("unflushed");
      TestCluster.copy(state, unflushed);

      cluster.start(0);
      cluster.client(0).put("k", "1");
      cluster.stop(0);

      TestCluster.delete(state);
      Files.move(unflushed, state);
    }
  }
}
