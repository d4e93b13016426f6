package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.quota.QuotaRule;
import dev.keelson.cli.ctl.Run;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.testing.Release;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Quotas through upgrades, rollbacks and disaster recovery, with real processes. */
@Tag("full")
@Tag("safety")
class QuotaLifecycleTest {
  private static final String FULL = "prefix \"/a/\" uses 1 of 1 keys";

  @TempDir private Path folder;

  /** A release of an older cluster version is already refused for that version. */
  static Stream<Release> releasesWithoutQuotas() {
    return Release.all().stream()
        .filter(release -> release.isNewest() || Tier.isExtended())
        .filter(
            release -> !release.hasQuotasAndJournal() && release.clusterVersion().equals("3.7"));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("releasesWithoutQuotas")
  @Tag("UP-level")
  void olderReleaseNeverRunsWithQuotas(Release release) {
    var released = ReleasedProgram.of(release);
    Clusters.with(
        released,
        2,
        cluster -> {
          var first = cluster.member(0);
          var second = cluster.member(1);
          assertThat(run(first, "put /a/1 v")).contains("OK");
          assertThat(run(first, "quota set /a/ --keys=1")).contains("older Keelson release");
          replace(first, Programs.underTest());
          awaitOutput(
              first, "quota set /a/ --keys=1", second.spec().name() + " runs an older release");
          replace(second, Programs.underTest());
          awaitOutput(first, "quota set /a/ --keys=1", "Quota set");
          assertThat(run(second, "put /a/2 v")).contains(FULL);
          awaitOutput(first, "downgrade enable 3.6", "cannot downgrade while quotas are set");

          second.stop();
          second.become(released);
          second.start();
          assertThat(second.awaitExit()).isNotZero();
          assertThat(second.logText()).contains("the store has format 5");
          second.become(Programs.underTest());
          second.start();
          awaitOutput(second, "put /a/2 v", FULL);

          assertThat(run(first, "quota delete /a/")).contains("deleted");
          assertThat(run(first, "downgrade enable 3.6")).contains("success");
          assertThat(run(first, "quota set /a/ --keys=1")).contains("a downgrade is in progress");
          for (var member : cluster.members()) {
            awaitOutput(member, "endpoint status", "3.6.0");
          }
          cluster.members().forEach(member -> replace(member, released));
          awaitOutput(first, "put /a/2 v", "OK");
          StoreCheck.hashesAgree(cluster);
        });
  }

  @Test
  void quotasSurviveRecoveryAndASavedSnapshot() {
    Clusters.with(
        2,
        cluster -> {
          var survivor = cluster.member(0);
          awaitOutput(survivor, "quota set /a/ --keys=1", "Quota set");
          assertThat(run(survivor, "put /a/1 v")).contains("OK");
          Path snapshot = folder.resolve("saved.db");
          assertThat(run(survivor, "snapshot save " + snapshot)).contains("saved");
          cluster.members().forEach(TestProcess::kill);

          Path data = survivor.spec().dataDir();
          var _ =
              run(survivor, "recover " + data + " --without=" + cluster.member(1).spec().name());
          survivor.start();

          awaitOutput(survivor, "put /a/2 v", FULL);
          try (var saved = EtcdStore.open(snapshot)) {
            assertThat(saved.state().quotas())
                .extracting(QuotaRule::getPattern)
                .containsExactly("/a/");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void etcdRestoresASnapshotWithQuotasAndIgnoresThem() {
    External.needsEtcd();
    External.needsEtcdctl();
    Path snapshot = folder.resolve("saved.db");
    Clusters.patient(
        1,
        cluster -> {
          var member = cluster.member(0);
          awaitOutput(member, "quota set /a/ --keys=1", "Quota set");
          assertThat(run(member, "put /a/1 v")).contains("OK");
          assertThat(run(member, "snapshot save " + snapshot)).contains("saved");
        });
    try (var saved = EtcdStore.open(snapshot)) {
      assertThat(saved.state().quotas()).hasSize(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }

    try (var etcd = ProcessCluster.prepare(Program.Etcd.debian(), 1, List.of())) {
      var etcdctl = new Etcdctl(etcd.endpoints());
      EtcdctlTest.restore(etcdctl, snapshot.toString(), etcd.member(0).spec());
      etcd.startAll();

      assertThat(etcdctl.run("get", "", "--prefix").out()).isEqualTo("/a/1\nv\n");
      assertThat(etcdctl.run("put", "/a/2", "v").out()).isEqualTo("OK\n");
    }
  }

  private static void replace(MemberProcess member, Program next) {
    member.stop();
    member.become(next);
    member.start();
    member.awaitServing();
  }

  private static void awaitOutput(MemberProcess member, String line, String expected) {
    await()
        .atMost(Clusters.PATIENCE)
        .untilAsserted(() -> assertThat(run(member, line)).contains(expected));
  }

  private static String run(MemberProcess member, String line) {
    var variables =
        Map.of(
            "ETCDCTL_ENDPOINTS",
            member.endpoint(),
            "ETCDCTL_COMMAND_TIMEOUT",
            "60s",
            "ETCDCTL_DIAL_TIMEOUT",
            "60s");
    return Run.of(List.of(line.split(" ")), "", variables).said();
  }
}
