package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose log is on a disk of its own loses one of its disks. */
@Tag("full")
@Tag("safety")
class SeparateLogScenarioTest {
  @TempDir private Path directory;

  /** It would serve without what it had acknowledged. */
  @Test
  @Tag("MB-id")
  void aMemberAloneDoesNotStartWithoutItsLogNorWithThatAlone() throws StartException, IOException {
    var log = directory.resolve("log");
    try (var cluster = new TestCluster(directory, 1, "--wal-dir=" + log).startAll()) {
      cluster.client(0).put("k", "1");
      cluster.stop(0);

      refusesWithout(log, cluster);
      refusesWithout(cluster.home(0), cluster);
    }
  }

  private void refusesWithout(Path half, TestCluster cluster) throws StartException, IOException {
    var away = directory.resolve("away");
    Files.move(half, away);
    assertThatThrownBy(() -> cluster.start(0))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("restore the missing directory");

    Files.move(away, half);
    cluster.start(0);

    assertThat(cluster.client(0).get("k")).isEqualTo("1");
    cluster.stop(0);
  }
}
