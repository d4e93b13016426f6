package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Running members keep their backup history whole, and survive backups that fail. */
@Tag("full")
@Timeout(300)
class BackupResilienceScenarioTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path directory;

  private static List<Coverage.Span> spans(Path backups) throws IOException {
    return Coverage.of(new BackupDirectory(new PosixDisk(), backups)).spans();
  }

  private static void awaitSaved(Path backups, long revision) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> spans(backups).stream().anyMatch(span -> span.lastRevision() >= revision));
  }

  private static void assertWhole(Path backups, long revision) throws IOException {
    awaitSaved(backups, revision);
    assertThat(spans(backups))
        .singleElement()
        .returns(1L, Coverage.Span::firstRevision)
        .returns(1, Coverage.Span::backups);
  }

  /** The compaction is physical, so the member has removed the old versions when this returns. */
  private static long writeAndCompact(TestClient client) {
    client.put("key", "1");
    client.put("key", "2");
    long revision = client.put("key", "3");
    client.compact(revision);
    return revision;
  }

  @Test
  void compactionsLeaderChangesAndRestartsLeaveOneHistory() throws StartException, IOException {
    Path backups = directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 3, "--backup-dir=" + backups).startAll()) {
      awaitSaved(backups, 1);
      long revision = 0;
      for (int member = 0; member < 3; member++) {
        var _ = writeAndCompact(cluster.client(member));
        cluster.moveLeader();
        revision = writeAndCompact(cluster.client(cluster.awaitLeader()));
        cluster.stop(member);
        cluster.start(member);
        var _ = cluster.awaitLeader();
      }

      assertWhole(backups, revision);
    }
  }

  @Test
  void eachMembersOwnDirectoryHasEveryRevision() throws StartException, IOException {
    String flag = "--backup-dir=" + directory.resolve("backups-" + TestCluster.MEMBER);
    try (var cluster = new TestCluster(directory, 3, flag).startAll()) {
      for (int member = 0; member < 3; member++) {
        awaitSaved(directory.resolve("backups-m" + member), 1);
      }
      var _ = writeAndCompact(cluster.client(0));
      cluster.moveLeader();
      long revision = writeAndCompact(cluster.client(cluster.awaitLeader()));

      for (int member = 0; member < 3; member++) {
        assertWhole(directory.resolve("backups-m" + member), revision);
      }
    }
  }

  /** The snapshot format has no room for such a name. */
  @Test
  void aRoleNameOf33000BytesFailsTheBackupButNotTheMember() throws StartException {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var _ = cluster.awaitLeader();
      var role = AuthRoleAddRequest.newBuilder().setName("r".repeat(33_000)).build();
      var _ = AuthGrpc.newBlockingStub(cluster.client(0).channel()).roleAdd(role);
    }
    String flag = "--backup-dir=" + directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 1, flag).startAll()) {
      String metric = "keelson_backup_failing_since_timestamp_seconds";
      await().atMost(PATIENCE).until(() -> Scrape.of(cluster.clientPort(0)).value(metric) > 0);

      assertThat(cluster.client(0).put("key", "value")).isEqualTo(2);
    }
  }
}
