package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.etcd.store.SnapshotStatus;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.work.ForwardingRound;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.replication.transport.PeerFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members with a directory for backups. */
@Timeout(300)
@Tag("full")
class BackupScenarioTest {
  @TempDir private Path directory;

  @Test
  void oneOfThemSavesTheStoreAndTellsOfIt() throws StartException, IOException {
    Path backups = directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 3, "--backup-dir=" + backups).startAll()) {
      cluster.client(0).put("k", "v");

      await()
          .untilAsserted(
              () ->
                  assertThat(
                          Scrape.of(cluster.clientPort(1))
                              .value("keelson_backup_last_timestamp_seconds"))
                      .isPositive());

      try (var files = Files.list(backups)) {
        Path only =
            files
                .filter(file -> file.getFileName().toString().endsWith(".db"))
                .findFirst()
                .orElseThrow();
        // Begun before the put or after it.
        assertThat(only.getFileName().toString())
            .matches("keelson-\\d{8}T\\d{6}Z-[12]-[0-9a-f]{8}\\.db");
        assertThat(SnapshotStatus.read(only).totalKeys()).isBetween(0, 1);
      }
      assertThat(Scrape.of(cluster.clientPort(1)).value("keelson_backup_failures_total")).isZero();
    }
  }

  /** When all members stop, the leader still commits the writes that a follower forwards. */
  @Test
  void theLastChangesAreSavedAfterTheLastApply() throws StartException {
    var ended = new CopyOnWriteArrayList<String>();
    var workers =
        new WorkerThreads()
            .wrapping(
                (name, round) ->
                    new ForwardingRound(round) {
                      @Override
                      public void end() {
                        super.end();
                        ended.add(name);
                      }
                    });
    Path backups = directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 1, "--backup-dir=" + backups)) {
      cluster.start(0, Machine.shared(cluster.config(0), 1L << 28, workers, PeerFilter.OPEN));
      cluster.client(0).put("k", "v");
    }

    await().until(() -> ended.contains("keelson-backup"));
    assertThat(ended).containsSubsequence("keelson-apply", "keelson-backup");
  }

  /** Its successor may stop at once too, as when all members stop. */
  @Test
  void aNewLeaderSavesItsWritesWhenItStopsBeforeItsFirstRound() throws StartException, IOException {
    var paused = new AtomicBoolean();
    var workers =
        new WorkerThreads()
            .wrapping(
                (name, round) ->
                    new ForwardingRound(round) {
                      @Override
                      public long run() {
                        return name.equals("keelson-backup") && paused.get()
                            ? WHEN_WOKEN
                            : super.run();
                      }
                    });
    Path backups = directory.resolve("backups");
    String patient = "--election-timeout=5000"; // only the test may change the leader
    try (var cluster = new TestCluster(directory, 3, "--backup-dir=" + backups, patient)) {
      for (int i = 0; i < 3; i++) {
        cluster.start(i, Machine.shared(cluster.config(i), 1L << 28, workers, PeerFilter.OPEN));
      }
      var _ = awaitSaved(backups, cluster.client(0).put("k", "saved"));
      paused.set(true);
      cluster.moveLeader();
      int leader = cluster.awaitLeader();
      long revision = cluster.client(leader).put("k", "last");

      cluster.stop(leader);

      await().until(() -> spans(backups).getFirst().lastRevision() == revision);
    }
  }

  @Test
  void theLastChangesOfAMemberWithAWrongClockHaveTheClustersTime()
      throws StartException, IOException {
    var aheadMillis = new AtomicLong(Duration.ofDays(1).toMillis());
    LongSupplier millis = () -> System.currentTimeMillis() + aheadMillis.get();
    var workers =
        new WorkerThreads()
            .wrapping(
                (name, round) ->
                    new ForwardingRound(round) {
                      @Override
                      public void end() {
                        // Makes the member compare the clocks again.
                        aheadMillis.addAndGet(name.equals("keelson-backup") ? 500 : 0);
                        super.end();
                      }
                    });
    Path backups = directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 3)) {
      cluster.start(1);
      cluster.start(2);
      var config = cluster.config(0, "--backup-dir=" + backups);
      var own = Machine.own(config);
      var machine =
          new Machine(
              own.tuning(),
              own.clock(),
              () -> millis.getAsLong() / 1_000,
              millis,
              own.random(),
              workers,
              own.disk(),
              own.engines(),
              own.space(),
              own.peers());
      try (var server = KeelsonServer.start(config, machine)) {
        await().until(server::knowsAll);
        var _ = awaitSaved(backups, cluster.client(1).put("k", "v"));
      }

      assertThat(spans(backups).getFirst().lastTime()).isBefore(Instant.now().plusSeconds(60));
    }
  }

  @Test
  void aMistakenDeleteByPrefixIsUndone() throws StartException, IOException {
    Path backups = directory.resolve("backups");
    try (var cluster = new TestCluster(directory, 3, "--backup-dir=" + backups).startAll()) {
      var client = cluster.client(0);
      client.put("shop/1", "apples");
      long before = client.put("shop/2", "pears");
      Instant good = awaitSaved(backups, before);
      await().until(() -> !Instant.now().isBefore(good));

      var _ =
          client
              .kv()
              .deleteRange(
                  DeleteRangeRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("shop/"))
                      .setRangeEnd(ByteString.copyFromUtf8("shop0"))
                      .build());
      var _ = awaitSaved(backups, before + 1);
      for (int member = 0; member < 3; member++) {
        cluster.stop(member);
        cluster.wipe(member);
      }
      for (int member = 0; member < 3; member++) {
        assertThat(restore(backups, new Wanted.AtTime(good), cluster.config(member)))
            .isEqualTo(before);
      }
      var _ = cluster.startAll();

      assertThat(cluster.client(0).get("shop/1")).isEqualTo("apples");
      assertThat(cluster.client(1).get("shop/2")).isEqualTo("pears");
      // Its changes are others than those that were lost: they begin anew.
      await().untilAsserted(() -> assertThat(spans(backups)).hasSize(2));
    }
  }

  @Test
  void aDrillAndADiskCopyStartTimelinesOfTheirOwn() throws StartException, IOException {
    Path backups = directory.resolve("backups");
    var place = new BackupDirectory(new PosixDisk(), backups);
    String flag = "--backup-dir=" + backups;
    try (var real = new TestCluster(directory.resolve("real"), 1, flag).startAll();
        var drill = new TestCluster(directory.resolve("drill"), 1, flag)) {
      var _ = awaitSaved(backups, real.client(0).put("a", "old"));
      restore(backups, new Wanted.Newest(), drill.config(0));
      drill.startAll().client(0).put("drill", "x");
      await().until(() -> SavedTimeline.list(place).size() == 2);
      drill.stop(0);
      real.stop(0);
      Path copy = TestCluster.copy(real.dataDir(0), directory.resolve("copy"));
      real.startAll().client(0).put("abandoned", "1");
      real.stop(0);
      real.wipe(0);
      Files.move(copy, real.dataDir(0));
      real.startAll().client(0).put("real", "1");

      await().until(() -> SavedTimeline.list(place).size() == 3);
    }

    assertThat(Coverage.of(place).tree())
        .satisfiesExactly(
            root -> assertThat(root).matches("[0-9a-f]{16}: revisions [12] to 3, .*new cluster.*"),
            child -> assertThat(child).startsWith("|-- "),
            child -> assertThat(child).startsWith("`-- "))
        .anyMatch(line -> line.contains("restored from revision 2"))
        .anyMatch(line -> line.contains("by a disk copy after revision 2"));
    assertThatThrownBy(() -> SavedStore.open(place, new Wanted.Newest(), place))
        .hasMessageContaining("holds 3 different timelines");

    // The state at the time of the drill may have been that of its deleted parent.
    var root =
        SavedTimeline.list(place).stream()
            .filter(each -> each.parent().isEmpty())
            .findAny()
            .orElseThrow();
    var timelines = Timelines.read(place, _ -> {});
    for (var stream : timelines.find(root.id()).orElseThrow().streams()) {
      try (var files = Files.newDirectoryStream(backups, "*-" + stream.id() + "*")) {
        for (Path file : files) {
          Files.delete(file);
        }
      }
    }
    for (var timeline : timelines.all()) {
      var begin = new Wanted.AtTime(timeline.begin().time());
      assertThatThrownBy(() -> SavedStore.open(place, begin, place))
          .hasMessageContaining("holds 2 different timelines");
    }
  }

  @Test
  void aForcedCopyAtAnotherAddressLeavesTheTimelineToTheOriginal()
      throws StartException, IOException {
    Path backups = directory.resolve("backups");
    var place = new BackupDirectory(new PosixDisk(), backups);
    String flag = "--backup-dir=" + backups;
    try (var real = new TestCluster(directory.resolve("real"), 1, flag).startAll();
        var drill = new TestCluster(directory.resolve("drill"), 1, flag, "--force-new-cluster")) {
      var _ = awaitSaved(backups, real.client(0).put("a", "old"));
      real.stop(0);
      Files.createDirectories(directory.resolve("drill"));
      var _ = TestCluster.copy(real.dataDir(0), drill.dataDir(0));

      drill.startAll().client(0).put("a", "drill");

      await().until(() -> SavedTimeline.list(place).size() == 2);
    }

    assertThat(Coverage.of(place).tree().getLast()).contains("forced recovery after revision 2");
  }

  @Test
  void aRestoreKeepsCompactionsAndFitsTheQuota() throws StartException, IOException {
    Path backups = directory.resolve("backups");
    try (var cluster =
        new TestCluster(directory, 1, "--backup-dir=" + backups, "--quota-backend-bytes=4000000")
            .startAll()) {
      var _ = awaitSaved(backups, 1);
      var client = cluster.client(0);
      long revision = 0;
      for (int round = 0; round < 8; round++) {
        revision = client.put("k", "v".repeat(1_000_000));
        var _ =
            client
                .kv()
                .compact(
                    CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
      }
      cluster.stop(0);
      cluster.wipe(0);

      restore(backups, new Wanted.Newest(), cluster.config(0));

      var restored = cluster.startAll().client(0);
      assertThat(restored.put("next", "v")).isEqualTo(revision + 1);
      assertThat(restored.hash(0).getCompactRevision()).isEqualTo(revision);
      assertThat(restored.status().getErrorsList()).isEmpty();
    }
  }

  private static List<Coverage.Span> spans(Path backups) throws IOException {
    return Coverage.of(new BackupDirectory(new PosixDisk(), backups)).spans();
  }

  /** Returns the second before which the newest revision was written. */
  private static Instant awaitSaved(Path backups, long revision) throws IOException {
    await()
        .until(
            () -> {
              var spans = spans(backups);
              return !spans.isEmpty() && spans.getFirst().lastRevision() >= revision;
            });
    return spans(backups).getFirst().lastTime();
  }

  private static long restore(Path backups, Wanted wanted, ServerConfig config) throws IOException {
    var machine = Machine.own(config);
    var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
    var place = new BackupDirectory(machine.disk(), backups);
    return SnapshotRestore.run(tools, place, wanted, 0, config).revision();
  }
}
