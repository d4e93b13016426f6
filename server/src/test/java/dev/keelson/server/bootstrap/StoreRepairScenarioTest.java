package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.Scrape;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import dev.keelson.server.health.RepairCounts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A store is repaired in place, or its member fails only what it cannot read. */
@Timeout(400)
@Tag("DK-repair")
@Tag("full")
@Tag("safety")
class StoreRepairScenarioTest {
  @TempDir private Path directory;

  @Test
  void memberWhoseApplyReadsACorruptBlockKeepsTheQuorum() throws Exception {
    var withheld = new AtomicBoolean(true);
    try (var cluster = StoreDamage.cluster(directory, 3)) {
      for (int member = 0; member < 3; member++) {
        var own = Machine.own(cluster.config(member));
        cluster.start(member, StoreDamage.withholdingItsStore(own, withheld::get));
      }
      int leader = cluster.awaitLeader();
      int corrupt = (leader + 1) % 3;
      StoreDamage.fill(cluster, leader);
      assertThat(cluster.client(corrupt).get("key-1")).isNotEmpty();
      StoreDamage.corruptUncached(cluster, corrupt, 50_000);
      cluster.stop(3 - leader - corrupt);

      compareAllValues(cluster.client(leader));
      StoreDamage.awaitCorrupt(cluster, corrupt);
      long revision = cluster.client(leader).put("quorum", "with the stopped store");
      assertThat(cluster.client(corrupt).range("after", true).getHeader().getRevision())
          .isLessThan(revision);

      withheld.set(false);
      assertThat(cluster.client(corrupt).get("quorum")).isEqualTo("with the stopped store");
      StoreDamage.awaitRepair(cluster, corrupt, leader);
    }
  }

  @Test
  void repairsAreCountedAcrossARestartWithinTheProcess() throws Exception {
    var earlier = new RepairCounts(2, 1);
    try (var cluster = new TestCluster(directory, 1)) {
      var config = cluster.config(0);
      try (var server = KeelsonServer.start(config, Machine.own(config), true, earlier)) {
        assertThat(server.repairs()).isEqualTo(earlier);
        assertThat(StoreDamage.storeRepairs(cluster, 0)).isEqualTo(2);
      }
    }
  }

  @Test
  void twoMembersWithDifferentBadBlocksAreRepairedFromTheThird() throws Exception {
    try (var cluster = StoreDamage.cluster(directory, 3, "--scrub-interval=1s").startAll()) {
      StoreDamage.fill(cluster, 0);
      StoreDamage.corruptValues(cluster.home(0), 50_000);
      StoreDamage.corruptValues(cluster.home(1), 90_000);

      StoreDamage.awaitRepair(cluster, 0, 2);
      StoreDamage.awaitRepair(cluster, 1, 2);
    }
  }

  @Test
  void memberWithoutAStoreAndWithTheLongestLogLosesNoWrite() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      int leader = cluster.awaitLeader();
      int lost = (leader + 1) % 3;
      int behind = 3 - leader - lost;
      cluster.client(behind).put("early", "v");
      cluster.stop(behind);
      cluster.client(leader).put("late", "on two WALs");
      long id = cluster.client(lost).status().getHeader().getMemberId();
      cluster.stop(leader);
      cluster.stop(lost);
      Files.writeString(cluster.home(lost).resolve("state/store-1/CURRENT"), "garbage");

      assertThatThrownBy(() -> cluster.start(lost))
          .hasMessageContaining("no other member responds");
      cluster.start(behind);
      cluster.start(lost);

      StoreDamage.awaitRepair(cluster, lost, behind);
      assertThat(cluster.client(behind).get("late")).isEqualTo("on two WALs");
      assertThat(cluster.client(lost).status().getHeader().getMemberId()).isEqualTo(id);
    }
  }

  @Test
  void divergedStoreIsReplacedAndKeptForAnalysis() throws Exception {
    try (var cluster = new TestCluster(directory, 3).startAll()) {
      cluster.client(0).put("k", "v");
      assertThat(cluster.server(0).awaitPublished()).isTrue();
      cluster.stop(0);
      Files.writeString(cluster.home(0).resolve("DIVERGED"), "its hash differs");
      cluster.start(0);

      StoreDamage.awaitRepair(cluster, 0, 1);
      assertThat(cluster.home(0).resolve("state/diverged/CURRENT")).exists();
    }
  }

  @Test
  void onlyMemberFailsJustTheCommandsThatReadTheBlock() throws Exception {
    try (var cluster =
        StoreDamage.cluster(directory, 1, "--snapshot-catchup-entries=5000").startAll()) {
      StoreDamage.fill(cluster, 0);
      StoreDamage.corruptUncached(cluster, 0, 50_000);
      long before = cluster.client(0).put("k", "before");

      assertThatThrownBy(() -> compareAllValues(cluster.client(0)))
          .hasMessage("UNAVAILABLE: " + EtcdError.MEMBER_CORRUPT.message());
      assertThat(cluster.client(0).put("k", "after")).isEqualTo(before + 1);
      StoreDamage.awaitCorrupt(cluster, 0);
      // A store that is rebuilt from the WAL would apply the failed transaction.
      await()
          .atMost(StoreDamage.PATIENCE)
          .ignoreExceptions()
          .until(() -> !walContains(cluster, "compared"));

      // As 0.3.0 left it.
      cluster.stop(0);
      Files.writeString(cluster.home(0).resolve("CORRUPT.stopped"), "");
      cluster.start(0);
      assertThat(cluster.client(0).put("k", "restarted")).isEqualTo(before + 2);
      assertThat(cluster.client(0).range("compared", false).getKvsList()).isEmpty();
      assertThat(catchThrowable(() -> cluster.client(0).get("key-59"))).isNull();
    }
  }

  @Test
  void leaderSurvivesACorruptEntryThatOnlyAFollowerNeeds() throws Exception {
    try (var cluster = new TestCluster(directory, 3, "--election-timeout=6000").startAll()) {
      int leader = cluster.awaitLeader();
      int behind = (leader + 1) % 3;
      long term = cluster.client(leader).status().getRaftTerm();
      cluster.client(behind).put("early", "v");
      cluster.stop(behind);
      for (int i = 0; i < 8; i++) { // more than the WAL's cache holds
        cluster.client(leader).put("large", "v".repeat(500_000) + i);
      }
      try (var files = Files.list(cluster.home(leader).resolve("wal"));
          var segment =
              new RandomAccessFile(
                  files
                      .filter(file -> file.toString().endsWith(".wal"))
                      .sorted()
                      .findFirst()
                      .orElseThrow()
                      .toFile(),
                  "rw")) {
        segment.seek(100_000);
        segment.write('w');
      }
      cluster.start(behind);

      assertThat(cluster.client(behind).get("large")).endsWith("v7");
      assertThat(cluster.client(leader).status().getRaftTerm()).isEqualTo(term);
      assertThat(
              Scrape.of(cluster.clientPort(leader))
                  .value("keelson_disk_repairs_total{part=\"wal\"}"))
          .isOne();
    }
  }

  private static boolean walContains(TestCluster cluster, String text) throws IOException {
    try (var files = Files.list(cluster.home(0).resolve("wal"))) {
      for (Path file : files.toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    }
  }

  /** The transaction reads every value while it is applied. */
  private static void compareAllValues(TestClient client) {
    var all =
        Compare.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-"))
            .setRangeEnd(ByteString.copyFromUtf8("key."))
            .setTarget(Compare.CompareTarget.VALUE)
            .setResult(Compare.CompareResult.NOT_EQUAL)
            .setValue(ByteString.copyFromUtf8("other"));
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("compared"));
    var txn =
        TxnRequest.newBuilder()
            .addCompare(all)
            .addSuccess(RequestOp.newBuilder().setRequestPut(put));
    assertThat(client.kv().txn(txn.build()).getSucceeded()).isTrue();
  }
}
