package dev.keelson.system.processes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DowngradeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.server.backup.AgeKey;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.testing.Release;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members of a release are replaced with this build one at a time, and then rolled back, while
 * clients write. Every commit runs the newest release, and the extended tier runs all releases.
 */
@Tag("full")
@Tag("safety")
class RollingUpgradeTest {
  private static final long WRITES_BETWEEN = 200;

  /** With names of 1 MiB, they exceed the 8 MiB that feature level 0 deletes in one request. */
  private static final int LONG_KEYS = 9;

  /**
   * On a busy machine a transfer of leadership takes time: the test only demands that no write
   * fails.
   */
  private static final String[] PATIENT = {"--heartbeat-interval=500", "--election-timeout=10000"};

  @TempDir private Path backups;

  static Stream<Release> releases() {
    return Release.all().stream().filter(release -> release.isNewest() || Tier.isExtended());
  }

  static Stream<Release> releasesOfAnOlderClusterVersion() {
    return releases().filter(RollingUpgradeTest::hasOlderClusterVersion);
  }

  static Stream<Release> releasesWithoutLargeDeletes() {
    return releases()
        .filter(release -> release.featureLevel() == 0 && !hasOlderClusterVersion(release));
  }

  private static boolean hasOlderClusterVersion(Release release) {
    return release.clusterVersion().equals("3.6");
  }

  /** Earlier releases record no timelines. */
  static Stream<Release> releasesWithTimelines() {
    return releases().filter(release -> release.isAfter(Release.of("bd29d172")));
  }

  /** Each build continues the files of the other, and reads them as one timeline. */
  @ParameterizedTest
  @MethodSource("releasesWithTimelines")
  @Tag("UP-mixed")
  void backupsContinueThroughAnUpgradeAndBack(Release release, @TempDir Path scratch) {
    var released = ReleasedProgram.of(release);
    var place = new BackupDirectory(new PosixDisk(), backups);
    Clusters.with(
        released,
        3,
        cluster -> {
          await().atMost(Clusters.PATIENCE).until(() -> BackupPlaces.hasBackups(place));
          long revision = 0;
          for (Program next : List.of(Programs.underTest(), released, Programs.underTest())) {
            for (MemberProcess member : cluster.members()) {
              replace(member, next);
              revision = put(member);
            }
          }
          cluster.members().forEach(MemberProcess::stop);
          for (Program reader : List.of(released, Programs.underTest())) {
            assertThat(snapshot(reader, scratch, "verify"))
                .contains("revisions 1 to " + revision + " can be restored")
                .doesNotContain("needs --timeline");
          }
        },
        Stream.concat(Stream.of(PATIENT), Stream.of("--backup-dir=" + backups))
            .toArray(String[]::new));
  }

  /** A release must ignore the file that records the digest of an encrypted backup. */
  @ParameterizedTest
  @MethodSource("releasesWithTimelines")
  void releaseRestoresTheEncryptedBackupsOfThisBuild(Release release, @TempDir Path scratch)
      throws IOException {
    var key = AgeKey.generate(scratch.resolve("key"));
    var place = new BackupDirectory(new PosixDisk(), backups);
    Clusters.with(
        Programs.underTest(),
        1,
        cluster -> {
          await().atMost(Clusters.PATIENCE).until(() -> !place.list("sha256-").isEmpty());
          long revision = put(cluster.member(0));
          cluster.member(0).stop();
          var released = ReleasedProgram.of(release);
          String identity = "--identity=" + key.file();
          assertThat(snapshot(released, scratch, "verify", identity))
              .contains("revisions 1 to " + revision + " can be restored");
          String target = "--data-dir=" + scratch.resolve("restored");
          assertThat(snapshot(released, scratch, "restore", identity, target))
              .contains("revision " + revision);
        },
        "--backup-dir=" + backups,
        "--backup-encrypt-to=" + key.publicKey());
  }

  private String snapshot(Program reader, Path scratch, String action, String... flags) {
    var command = new ArrayList<>(((Program.Keelson) reader).java());
    command.addAll(List.of("snapshot", action, backups.toString()));
    command.addAll(List.of(flags));
    try (var process =
        new TestProcess(command, Map.of(), scratch.resolve(UUID.randomUUID() + ".log"))) {
      process.start();
      assertThat(process.awaitExit()).as(process.logTail()).isZero();
      return process.logText();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  @Tag("RF3")
  @Tag("UP-mixed")
  void upgradeAndDowngradeLeaveNoWriteIndefinite(Release release) {
    var released = ReleasedProgram.of(release);
    Clusters.with(
        released,
        3,
        cluster -> {
          if (release.hasQuotasAndJournal()) {
            setQuota(cluster.member(0));
          }
          var clients = new RollingClients(cluster.endpoints());
          var revisions = new ArrayList<>(List.of(put(cluster.member(0))));
          try (clients) {
            for (boolean back : List.of(false, true)) {
              Program next = back ? released : Programs.underTest();
              if (back && hasOlderClusterVersion(release)) {
                goBack(cluster);
              }
              for (MemberProcess member : cluster.members()) {
                clients.awaitMore(WRITES_BETWEEN);
                member.stop();
                clients.awaitMore(WRITES_BETWEEN);
                member.become(next);
                member.start();
                member.awaitServing();
              }
              clients.awaitMore(WRITES_BETWEEN);
              StoreCheck.hashesAgree(cluster);
              revisions.add(put(cluster.member(0)));
            }
          }
          assertJournal(release, cluster, revisions);
          if (release.hasQuotasAndJournal()) {
            cluster.members().forEach(RollingUpgradeTest::assertQuotaCountsAllKeys);
          }
          System.out.printf(
              "upgrade and back: puts=%d longest_pause_ms=%d not_sent=%d%n",
              clients.acknowledged.get(),
              clients.longestPauseNanos.get() / 1_000_000,
              clients.notSent.get());
          assertThat(clients.failures()).isEmpty();
          assertThat(handOvers(cluster)).as("leaders that handed over").isPositive();
        },
        PATIENT);
  }

  /** Makes the cluster use feature level 2, so that both builds must update the same counters. */
  private static void setQuota(MemberProcess member) {
    var rule = QuotaRule.newBuilder().setPattern("rolling/").setMaxKeys(Integer.MAX_VALUE);
    try (var store = Store.connect(member.endpoint())) {
      var quotas = QuotaGrpc.newBlockingStub(store.channel());
      // The call fails until the members have agreed on the level.
      await()
          .atMost(Clusters.PATIENCE)
          .ignoreExceptions()
          .until(() -> quotas.set(QuotaSetRequest.newBuilder().setRule(rule).build()).hasHeader());
    }
  }

  private static void assertQuotaCountsAllKeys(MemberProcess member) {
    var count =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("rolling/"))
            .setRangeEnd(ByteString.copyFromUtf8("rolling0"))
            .setCountOnly(true);
    try (var store = Store.connect(member.endpoint())) {
      var quotas = QuotaGrpc.newBlockingStub(store.channel());
      var listed = Clusters.answered(() -> quotas.list(QuotaListRequest.getDefaultInstance()));
      assertThat(listed.getQuotas(0).getPrefixes(0).getKeys())
          .isEqualTo(Clusters.answered(() -> store.range(count)).getCount());
    }
  }

  /**
   * Upgrades one member again and reads its journal.
   *
   * @param revisions written before the upgrade, after it, and after the rollback
   */
  private static void assertJournal(Release release, ProcessCluster cluster, List<Long> revisions) {
    boolean byRelease = release.hasQuotasAndJournal();
    var upgraded = cluster.member(0);
    replace(upgraded, Programs.underTest());
    revisions.addAll(List.of(put(upgraded), put(cluster.member(1)), put(upgraded)));
    try (var store = Store.connect(upgraded.endpoint())) {
      var inspect = InspectGrpc.newBlockingStub(store.channel());
      assertThat(revisions)
          .map(at -> inspect.revision(RevisionRequest.newBuilder().setRevision(at).build()))
          .map(response -> response.getOrigin().getTimeMillis() > 0)
          .containsExactly(byRelease, true, byRelease, true, byRelease, true);
    }
    StoreCheck.hashesAgree(cluster);
  }

  private static long put(MemberProcess member) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("journal"));
    put.setValue(ByteString.copyFromUtf8("the release must read compressed files. ".repeat(100)));
    try (var store = Store.connect(member.endpoint())) {
      return Clusters.answered(() -> store.put(put)).getHeader().getRevision();
    }
  }

  /** The steps of older-releases.md for data directories that this build has created. */
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("releasesOfAnOlderClusterVersion")
  @Tag("UP-mixed")
  void membersCreatedByThisBuildDowngradeWithTheDataDirThatTheyLog(Release release) {
    var released = ReleasedProgram.of(release);
    Clusters.with(
        3,
        cluster -> {
          try (var clients = new RollingClients(cluster.endpoints())) {
            clients.awaitMore(WRITES_BETWEEN);
            goBack(cluster);
            for (MemberProcess member : cluster.members()) {
              var home = member.spec().dataDir().resolve("member");
              member.awaitLine("--data-dir=" + home);
              replace(member, released, home);
            }
            clients.awaitMore(WRITES_BETWEEN);
            var first = cluster.member(0);
            replace(
                first, Programs.underTest(), requireNonNull(first.spec().dataDir().getParent()));
            clients.awaitMore(WRITES_BETWEEN);
            StoreCheck.hashesAgree(cluster);
          }
        },
        PATIENT);
  }

  /** Includes the steps of older-releases.md for a cluster that has used the level. */
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("releasesWithoutLargeDeletes")
  @Tag("UP-level")
  void aLargeDeleteWorksOnlyWhileAllMembersAreUpgraded(Release release) {
    var released = ReleasedProgram.of(release);
    Clusters.with(
        released,
        3,
        cluster -> {
          var last = cluster.member(2);
          putLongKeys(last);
          replace(cluster.member(0), Programs.underTest());
          replace(cluster.member(1), Programs.underTest());
          assertAllRefuseTheDelete(cluster);

          replace(last, Programs.underTest());
          cluster.members().forEach(member -> member.awaitLine("feature level set to 3"));
          assertThat(deleteLongKeys(last)).isEqualTo(LONG_KEYS);
          StoreCheck.hashesAgree(cluster);

          last.stop();
          last.become(released);
          last.start();
          last.awaitLine("the cluster uses feature level 1");
          replace(last, Programs.underTest());

          goBack(cluster);
          replace(last, released);
          putLongKeys(last);
          assertAllRefuseTheDelete(cluster);
        },
        Clusters.PATIENT);
  }

  private static void assertAllRefuseTheDelete(ProcessCluster cluster) {
    for (MemberProcess member : cluster.members()) {
      assertThatThrownBy(() -> deleteLongKeys(member)).hasMessageContaining("too many changes");
    }
    StoreCheck.hashesAgree(cluster);
  }

  private static void putLongKeys(MemberProcess member) {
    try (var store = Store.connect(member.endpoint())) {
      for (int i = 0; i < LONG_KEYS; i++) {
        var key = ByteString.copyFromUtf8("long/" + i + "x".repeat(1 << 20));
        var _ = Clusters.answered(() -> store.put(PutRequest.newBuilder().setKey(key)));
      }
    }
  }

  private static long deleteLongKeys(MemberProcess member) {
    var delete =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("long/"))
            .setRangeEnd(ByteString.copyFromUtf8("long0"));
    try (var store = Store.connect(member.endpoint())) {
      return Clusters.answered(() -> store.delete(delete)).getDeleted();
    }
  }

  private static void replace(MemberProcess member, Program next) {
    replace(member, next, member.spec().dataDir());
  }

  private static void replace(MemberProcess member, Program next, Path dataDir) {
    member.stop();
    member.respecify(member.spec().withDataDir(dataDir));
    member.become(next);
    member.start();
    member.awaitServing();
  }

  /** Older members may take part again once the cluster speaks their version. */
  private static void goBack(ProcessCluster cluster) {
    awaitVersion(cluster, "3.7.0");
    try (var store = Store.connect(cluster.endpoints().getFirst())) {
      var enable =
          DowngradeRequest.newBuilder()
              .setAction(DowngradeRequest.DowngradeAction.ENABLE)
              .setVersion("3.6");
      var _ = store.maintenance().downgrade(enable.build());
    }
    awaitVersion(cluster, "3.6.0");
  }

  private static void awaitVersion(ProcessCluster cluster, String version) {
    for (String endpoint : cluster.endpoints()) {
      try (var store = Store.connect(endpoint)) {
        await()
            .atMost(Clusters.PATIENCE)
            .ignoreExceptions()
            .until(() -> store.status().getStorageVersion(), version::equals);
      }
    }
  }

  private static long handOvers(ProcessCluster cluster) {
    return cluster.members().stream()
        .flatMap(member -> member.logText().lines())
        .filter(line -> line.matches(".*(handed over|transferred leadership) to=.*"))
        .count();
  }
}
