package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaCommand;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.Machine;
import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.datadir.StorageEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas in snapshots and continuous backups. */
class QuotaBackupTest {
  private static final QuotaRule RULE =
      QuotaRule.newBuilder().setPattern("/*/").setMaxKeys(2).build();

  @TempDir private Path directory;

  private static Command put(String key) {
    return Command.newBuilder()
        .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  private static Command quota(QuotaCommand.Builder change) {
    return FeatureLevel.QUOTAS.mark(Command.newBuilder().setQuota(change).build());
  }

  private List<QuotaRule> rulesAt(long revision) throws IOException {
    var place = new BackupDirectory(new PosixDisk(), directory);
    try (var saved = SavedStore.open(place, new Wanted.AtRevision(revision), place)) {
      saved.changes(_ -> {});
      return saved.state(_ -> false).quotas();
    }
  }

  @Test
  void eachRevisionBetweenFullBackupsHasItsRules() throws IOException {
    try (var cluster =
        new BackedUpCluster(
            new BackedUpCluster.Setup(directory, 1, 1_800_000_000, 3, false, false))) {
      cluster.commit(put("/a/2"));
      save(cluster);
      cluster.commit(put("/a/3"));
      cluster.commit(put("/b/4"));
      cluster.commit(quota(QuotaCommand.newBuilder().setSet(RULE)));
      cluster.commit(put("/b/5"));
      cluster.commit(put("/c/6"));
      cluster.commit(quota(QuotaCommand.newBuilder().setDelete("/*/")));
      cluster.commit(put("/a/7"));
      save(cluster);

      assertThat(rulesAt(3)).isEmpty();
      assertThat(rulesAt(5)).containsExactly(RULE);
      assertThat(rulesAt(7)).isEmpty();
    }
  }

  private static void save(BackedUpCluster cluster) {
    for (int round = 0; round < 5; round++) {
      cluster.pass(2);
      cluster.save();
    }
  }

  @Test
  @Tag("full")
  void restoredMemberEnforcesTheRulesAndKeepsOlderMembersOut() throws StartException, IOException {
    var backups = new BackupDirectory(new PosixDisk(), directory.resolve("backups"));
    try (var cluster =
        new TestCluster(directory, 1, "--backup-dir=" + directory.resolve("backups")).startAll()) {
      cluster.client(0).put("/a/1", "v");
      var _ =
          QuotaGrpc.newBlockingStub(cluster.client(0).channel())
              .set(QuotaSetRequest.newBuilder().setRule(RULE).build());
      var quotas = QuotaGrpc.newBlockingStub(cluster.client(0).channel());
      for (String client : List.of("billing", "10.0.0.7")) {
        var block =
            QuotaRule.newBuilder().setClient(ClientSelectors.parse(client)).setBlocked(true);
        var _ =
            quotas.set(QuotaSetRequest.newBuilder().setRule(block).setTtlSeconds(3_600).build());
      }
      var blocks = quotas.list(QuotaListRequest.getDefaultInstance()).getClientQuotasList();
      long revision = cluster.client(0).put("/a/2", "v");
      await()
          .until(
              () ->
                  Coverage.of(backups).spans().stream()
                      .anyMatch(span -> span.lastRevision() >= revision));
      cluster.stop(0);
      cluster.wipe(0);

      var machine = Machine.own(cluster.config(0));
      var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
      var _ =
          SnapshotRestore.run(
              tools, backups, new Wanted.AtRevision(revision), 0, cluster.config(0));
      var _ = cluster.startAll();

      assertThat(
              QuotaGrpc.newBlockingStub(cluster.client(0).channel())
                  .list(QuotaListRequest.getDefaultInstance())
                  .getClientQuotasList())
          .hasSize(2)
          .isEqualTo(blocks);
      assertThatThrownBy(() -> cluster.client(0).put("/a/3", "v"))
          .hasMessageContaining("RESOURCE_EXHAUSTED")
          .hasMessageContaining("uses 2 of 2 keys");
      var metrics = Scrape.of(cluster.clientPort(0));
      assertThat(metrics.value("keelson_feature_level{scope=\"used\"}")).isEqualTo(3);
      assertThat(metrics.value("keelson_quota_exceeded_total{result=\"rejected\"}")).isEqualTo(1);
    }
  }
}
