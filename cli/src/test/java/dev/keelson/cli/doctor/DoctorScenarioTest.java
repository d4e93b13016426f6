package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each test breaks a cluster, checks the diagnosis, and repairs the cluster by the advice. */
@Timeout(600)
@Tag("full")
@Tag("safety")
class DoctorScenarioTest {
  @TempDir private Path folder;

  @Test
  void twoLostDisksLeadToRecoverAlthoughTheFirstEndpointsWait() throws IOException {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      cluster.moveAside(1);
      cluster.moveAside(2);
      cluster.start(1);
      cluster.start(2);

      var finding = cluster.awaitFinding("", "cluster", "has no quorum");

      assertThat(finding.text()).endsWith("needs 2 of 3 voters and has only m3");
      cluster.awaitFinding("", "m1", "is running but not serving: WAITS FOR");
      soon()
          .untilAsserted(
              () ->
                  assertThat(Run.of("status --command-timeout=1s", cluster.environment()).said())
                      .containsPattern("m1 +\\S+ +WAITS FOR")
                      .containsPattern("m3 .*no leader"));

      recover(cluster, finding, 3);
    }
  }

  @Test
  void theDirectoryOfAMemberThatWaitsToRejoinIsNotOutdated() throws IOException {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      cluster.moveAside(3);
      cluster.start(3);
      cluster.stop(3);
      String dataDir = cluster.dataDir(3).toString();

      var finding = cluster.doctor(dataDir).about(dataDir, "has not rejoined its cluster as m3");

      assertThat(finding.advice()).startsWith("Start the member");
      cluster.start(3);
      cluster.awaitRepaired();
    }
  }

  @Test
  void aLostDiskWithOtherInitialFlagsIsToRejoinTheRunningCluster() throws Exception {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      cluster.moveAside(3);
      cluster.start(3, "--initial-cluster-token=typo");
      assertThat(cluster.awaitExit(3)).isEqualTo(72);
      String dataDir = cluster.dataDir(3).toString();

      var finding = cluster.doctor(dataDir).about(dataDir, "this member started empty");

      String flag = "--initial-cluster-state=existing";
      assertThat(finding.advice()).containsSubsequence("is running", flag, "otherwise restore");
      cluster.moveAside(3);
      cluster.start(3, "--initial-cluster-token=typo", flag);
      cluster.awaitRepaired();
    }
  }

  /** Runs the advised {@code recover}, and then the command that it prints. */
  private static void recover(DrillCluster cluster, DoctorReport.Entry finding, int survivor) {
    cluster.stop(1, 2, 3);
    String look = finding.command("recover").replace("DATA_DIR", "" + cluster.dataDir(survivor));
    cluster.shell().follow(cluster.shell().succeed("keelson " + look), "recover");
    cluster.start(survivor);
    IntStream.rangeClosed(1, 3)
        .filter(member -> member != survivor)
        .forEach(cluster::removeEndpoint);
    cluster.awaitRepaired();
  }

  @Test
  void theSurvivorOfAClusterThatStartedAgainWithoutDataIsToBeKept() throws IOException {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      soon().untilAsserted(() -> cluster.run("put later 1 --endpoints=" + cluster.endpoint(3)));
      cluster.stop(3);
      cluster.moveAside(1);
      cluster.moveAside(2);
      cluster.start(1);
      cluster.start(2);
      soon().untilAsserted(() -> cluster.run("get k --endpoints=" + cluster.endpoint(1)));
      String dataDir = cluster.dataDir(3).toString();

      String walDir = " --wal-dir=" + dataDir + "/member/wal";

      var finding =
          cluster.awaitFinding(dataDir + walDir, dataDir, "has data that the cluster lacks");

      assertThat(finding.command("recover")).endsWith(walDir);

      recover(cluster, finding, 3);
    }
  }

  @Test
  void theOnlyMemberWithAcknowledgedWritesIsToBeKept() throws Exception {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      Path copy = copyWhileStopped(cluster, 2);
      cluster.stop(3);
      soon().untilAsserted(() -> cluster.run("put acknowledged 1"));
      soon()
          .untilAsserted(() -> cluster.run("get acknowledged --endpoints=" + cluster.endpoint(1)));
      cluster.moveAside(2);
      cluster.stop(1);
      Files.move(copy, cluster.dataDir(2));
      cluster.start(2);
      cluster.start(3);
      for (int write = 0; write < 10; write++) {
        soon().untilAsserted(() -> cluster.run("put other 1 --endpoints=" + cluster.endpoint(3)));
      }
      assertThat(cluster.startUntilExit(1)).isEqualTo(72);
      String dataDir = cluster.dataDir(1).toString();

      var finding = DoctorReport.of(dataDir, Map.of()).about(dataDir, "has acknowledged writes");

      recover(cluster, finding, 1);
      assertThat(cluster.run("get acknowledged")).isEqualTo("acknowledged\n1\n");
    }
  }

  private Path copyWhileStopped(DrillCluster cluster, int member) throws IOException {
    cluster.stop(member);
    Path copy = folder.resolve("copy");
    try (var files = Files.walk(cluster.dataDir(member))) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(cluster.dataDir(member).relativize(file)));
      }
    }
    cluster.start(member);
    return copy;
  }

  @Test
  void theAlarmOfAMigrationIsNotReportedAsCorruption() throws InterruptedException {
    Path snapshot = folder.resolve("migrate.db");
    try (var old = new DrillCluster(folder.resolve("old"), 1).startWithData();
        var fresh = new DrillCluster(folder.resolve("new"), 1)) {
      old.run("snapshot save " + snapshot);
      fresh.restore(1, "snapshot restore", snapshot);
      fresh.start(1);
      soon().untilAsserted(() -> fresh.run("get k"));
      var first =
          RunningCommand.start(
              old.environment(), "migrate", fresh.endpoint(1), "--snapshot=" + snapshot);
      first.awaitText("behind");
      var _ = first.stop();
      old.run("put later 1");

      var paused = fresh.doctor("").about("cluster", "is the standby of a migration");

      String resume = paused.command("migrate").replace("OLD_ENDPOINTS", old.endpoint(1));
      var last =
          RunningCommand.start(
              old.environment(), (resume + " --cut-over --snapshot=" + snapshot).split(" ", -1));
      last.awaitText("waiting until the old cluster is stopped");
      old.stop(1);
      assertThat(last.awaitEnd().exitCode()).as(last.said()).isZero();
      old.start(1);
      fresh.awaitRepaired();
      assertThat(fresh.run("get later")).isEqualTo("later\n1\n");

      var cutOver = old.doctor("").about("cluster", "a migration has halted it");
      assertThat(cutOver.advice()).contains("Do not disarm").doesNotContain("alarm disarm");
    }
  }

  @Test
  void aSeparateWalDirectoryIsChecked() {
    Path wal = folder.resolve("wal");
    try (var cluster = new DrillCluster(folder, 1).startWithData("--wal-dir=" + wal)) {
      cluster.stop(1);
      String dataDir = cluster.dataDir(1).toString();

      var finding = DoctorReport.of(dataDir, Map.of()).about(dataDir, "WAL is in a separate");

      assertThat(finding.level()).isEqualTo("warning");
      String again = finding.command("doctor").substring("doctor ".length());
      DoctorReport.of(again.replace("WAL_DIR", wal.toString()), Map.of()).assertHealthy();
      assertThat(DoctorReport.of(again.replace("WAL_DIR", wal + "-unmounted"), Map.of()).problems())
          .singleElement()
          .satisfies(one -> assertThat(one.text()).endsWith("has no WAL in " + wal + "-unmounted"));
    }
  }

  @Test
  void failingBackupsAreReportedWithTheirStartUntilTheyResume() throws IOException {
    Path volume = folder.resolve("volume");
    try (var cluster =
        new DrillCluster(folder, 1).startWithData("--backup-dir=" + volume.resolve("backups"))) {
      soon().untilAsserted(() -> cluster.run("snapshot status " + volume.resolve("backups")));
      blockDirectory(volume);
      cluster.run("put unsaved 1");

      var finding = cluster.awaitFinding("", "m1", "has been failing to write backups since 2");

      assertThat(finding.advice()).contains("--backup-dir", "resume once the cause is fixed");
      Files.delete(volume);
      cluster.awaitRepaired();
    }
  }

  /** Puts a file in its place, so that the member can neither write there nor create it again. */
  private void blockDirectory(Path directory) {
    soon()
        .ignoreExceptions()
        .until(
            () -> {
              Files.move(directory, Files.createTempDirectory(folder, "away").resolve("volume"));
              return Files.isRegularFile(Files.createFile(directory));
            });
  }

  @Test
  void anEmptyMemberThatFindsBackupsIsToBeRestored() throws IOException {
    Path backups = folder.resolve("backups");
    String flag = "--backup-dir=" + backups;
    try (var cluster = new DrillCluster(folder, 1).startWithData(flag)) {
      soon()
          .untilAsserted(
              () ->
                  assertThat(cluster.run("snapshot status -w json " + backups))
                      .containsPattern("(?i)last_?revision\":[2-9]"));
      cluster.moveAside(1);
      assertThatThrownBy(() -> cluster.start(1, flag)).hasMessageContaining("holds backups");

      var down = cluster.doctor("").about(cluster.endpoint(1), "does not respond");
      String dataDir = cluster.dataDir(1).toString();
      var finding = follow(down, dataDir).about(dataDir, "contains no member data");

      cluster.moveAside(1);
      cluster.restore(1, finding.command("snapshot restore"), backups);
      cluster.start(1, flag);
      cluster.awaitRepaired();
    }
  }

  /** Runs the {@code doctor DATA_DIR} that the advice names. */
  private static DoctorReport follow(DoctorReport.Entry finding, String dataDir) {
    String arguments = finding.command("doctor").substring("doctor ".length());
    return DoctorReport.of(arguments.replace("DATA_DIR", dataDir), Map.of());
  }

  /** Saves a snapshot with the key k, and a later one with many more writes. */
  private List<Path> olderAndNewerSnapshot() {
    var files = List.of(folder.resolve("older.db"), folder.resolve("newer.db"));
    try (var source = new DrillCluster(folder.resolve("source"), 1).startWithData()) {
      source.run("snapshot save " + files.getFirst());
      for (int i = 0; i < 20; i++) {
        source.run("put newer " + i);
      }
      source.run("snapshot save " + files.getLast());
    }
    return files;
  }

  @Test
  void anEmptyMajorityNextToARestoredMemberIsToBeRestored() throws Exception {
    Path backup = olderAndNewerSnapshot().getLast();
    try (var cluster = new DrillCluster(folder, 3)) {
      cluster.restore(1, "snapshot restore", backup);
      cluster.start(2);
      cluster.start(3);
      soon().untilAsserted(() -> cluster.run("get k --endpoints=" + cluster.endpoint(2)));
      cluster.stop(2);
      String dataDir = cluster.dataDir(2).toString();
      assertThat(DoctorReport.of(dataDir, Map.of()).about(dataDir, "holds an empty cluster").text())
          .contains(cluster.peerUrl(1));
      cluster.start(2);
      cluster.start(1);
      assertThat(List.of(cluster.awaitExit(2), cluster.awaitExit(3))).containsOnly(72);

      var restored = cluster.doctor("").about(cluster.endpoint(1), "NOT JOINED");
      var empty = DoctorReport.of(dataDir, Map.of()).about(dataDir, "this member started empty");

      assertThat(empty.advice())
          .startsWith("To keep that data")
          .contains("restore the same backup");
      for (int member : List.of(2, 3)) {
        cluster.moveAside(member);
        cluster.restore(member, restored.command("snapshot restore"), backup);
        cluster.start(member);
      }
      cluster.awaitRepaired();
    }
  }

  @Test
  void anEmptyMajorityThatHasAcceptedWritesIsNotHealthy() throws IOException {
    Path backup = olderAndNewerSnapshot().getLast();
    try (var cluster = new DrillCluster(folder, 3)) {
      cluster.restore(1, "snapshot restore", backup);
      cluster.start(2);
      cluster.start(3);
      soon().untilAsserted(() -> cluster.run("put k wrong --endpoints=" + cluster.endpoint(2)));
      soon().until(() -> cluster.run("get k --endpoints=" + cluster.endpoint(3)).contains("wrong"));
      cluster.start(1);

      var finding = cluster.awaitFinding("", "m2", "this cluster started empty");

      assertThat(finding.level()).isEqualTo("ACT NOW");
      assertThat(DoctorReport.of("--endpoints=" + cluster.endpoint(2), Map.of()).problems())
          .isNotEmpty()
          .allSatisfy(
              one -> assertThat(one.advice()).doesNotContain("member remove", "keelson recover"));
      Path newWrites = folder.resolve("new-writes.db");
      cluster.run(
          "%s %s --endpoints=%s"
              .formatted(finding.command("snapshot save"), newWrites, cluster.endpoint(2)));
      cluster.stop(1);
      cluster.stop(2);
      String empty = cluster.dataDir(2).toString();
      var stopped =
          DoctorReport.of(cluster.dataDir(1) + " " + empty, Map.of())
              .about(empty, "started empty, but");
      restoreAll(cluster, stopped, backup);
    }
  }

  private static void restoreAll(DrillCluster cluster, DoctorReport.Entry finding, Path backup)
      throws IOException {
    for (int member = 1; member <= 3; member++) {
      cluster.moveAside(member);
      cluster.restore(member, finding.command("snapshot restore"), backup);
    }
    cluster.startAll();
    cluster.awaitRepaired();
    assertThat(cluster.run("get newer")).isEqualTo("newer\n19\n");
  }

  @Test
  void membersRestoredFromDifferentRevisionsAreToBeRestoredFromOne() throws Exception {
    var backups = olderAndNewerSnapshot();
    try (var cluster = new DrillCluster(folder, 3)) {
      cluster.restore(1, "snapshot restore", backups.getFirst());
      cluster.restore(2, "snapshot restore", backups.getFirst());
      cluster.restore(3, "snapshot restore", backups.getLast());
      String older = cluster.dataDir(1).toString();
      String newer = cluster.dataDir(3).toString();
      assertThat(DoctorReport.of(older + " " + newer, Map.of()).problems())
          .singleElement()
          .satisfies(one -> assertThat(one.text()).contains("but " + newer + " from revision"));
      cluster.start(1);
      cluster.start(2);
      soon().untilAsserted(() -> cluster.run("get k --endpoints=" + cluster.endpoint(1)));

      var absent =
          cluster.awaitFinding(
              "", "", "never joined the cluster; its peer URL is " + cluster.peerUrl(3));
      var finding = follow(absent, newer).about(newer, "has data that the cluster lacks");

      assertThat(cluster.startUntilExit(3)).isEqualTo(72);
      assertThat(DoctorReport.of(newer, Map.of()).about(newer, "was restored from rev").advice())
          .contains("restore them from one backup");
      restoreAll(cluster, finding, backups.getLast());
    }
  }

  @Test
  void aRemovedMemberIsToBeAddedAgain() throws IOException {
    try (var cluster = new DrillCluster(folder, 3).startWithData("--strict-reconfig-check=false")) {
      String id = idOf(cluster, "m3");
      cluster.stop(3);
      soon().untilAsserted(() -> cluster.run("member remove " + id));
      String dataDir = cluster.dataDir(3).toString();

      // The member was stopped before, so only the running members know.
      var finding = DoctorReport.of(dataDir, Map.of()).about(dataDir, "m3, which was removed");

      cluster.moveAside(3);
      String add = finding.command("member add").replace("URL", cluster.peerUrl(3));
      soon().untilAsserted(() -> cluster.shell().succeed("keelson " + add));
      cluster.start(3, "--initial-cluster-state=existing", "--auto-promote");
      cluster.awaitRepaired();
    }
  }

  private static String idOf(DrillCluster cluster, String name) {
    return cluster
        .run("member list")
        .lines()
        .filter(line -> line.contains(", " + name + ", "))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theVolumeOfAReplacedMemberIsOutdatedWhenItReturns() throws Exception {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      Path volume = cluster.moveAside(3);
      cluster.start(3);
      cluster.awaitRepaired();
      cluster.moveAside(3);
      String dataDir = Files.move(volume, cluster.dataDir(3)).toString();

      var _ = DoctorReport.of(dataDir, Map.of()).about(dataDir, "has been replaced by member");
      assertThat(cluster.startUntilExit(3)).isNotZero();

      healsByAStart(cluster, "replaced");
    }
  }

  @Test
  void anOldCopyOfADiskIsReportedOnceTheMemberHasRunOnIt() throws Exception {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      Path copy = copyWhileStopped(cluster, 3);
      soon().untilAsserted(() -> cluster.run("put later 1 --endpoints=" + cluster.endpoint(3)));
      cluster.awaitRepaired();
      cluster.moveAside(3);
      Files.move(copy, cluster.dataDir(3));

      assertThat(cluster.startUntilExit(3)).isNotZero();

      healsByAStart(cluster, "older");
    }
  }

  private static void healsByAStart(DrillCluster cluster, String reason) {
    String dataDir = cluster.dataDir(3).toString();
    var finding = DoctorReport.of(dataDir, Map.of()).about(dataDir, "cannot rejoin");
    assertThat(finding.text()).contains(reason);
    assertThat(finding.advice()).startsWith("Start the member");
    cluster.start(3);
    cluster.awaitRepaired();
    cluster.stop(3);
    var report = DoctorReport.of(dataDir, Map.of());
    report.assertHealthy();
    assertThat(report.about(dataDir, "member.lost").level()).isEqualTo("note");
  }

  @Test
  void aSecondProcessWithTheNameOfAMemberIsStoppedOrGivenItsAddress() {
    try (var cluster = new DrillCluster(folder, 3).startWithData()) {
      String members = cluster.initialCluster().replace(cluster.peerUrl(3), cluster.peerUrl(4));
      cluster.start(4, "--name=m3", "--initial-cluster=" + members);
      String second = cluster.endpoint(4);
      String both = "--endpoints=" + second + "," + cluster.endpoint(1);

      soon()
          .untilAsserted(
              () ->
                  assertThat(cluster.doctor(both).about(second, "WAITS FOR").advice())
                      .containsPattern("(?i)stop (it|the one)"));

      cluster.stop(3);
      var finding = cluster.awaitFinding(both, second, "if the member has moved");
      soon().untilAsserted(() -> cluster.shell().follow(finding.advice(), "member update"));
      cluster.removeEndpoint(3);
      cluster.awaitRepaired();

      String former = cluster.dataDir(3).toString();
      assertThat(DoctorReport.of(former, Map.of()).about(former, "has been replaced").advice())
          .contains("Do not start");
    }
  }

  @Test
  void aTakeoverNamesTheMembersWhoseEtcdDataItWaitsFor() {
    External.needsEtcd();
    try (var cluster = ProcessCluster.start(Program.Etcd.debian(), 2, List.of())) {
      var environment = Map.of("ETCDCTL_ENDPOINTS", String.join(",", cluster.endpoints()));
      soon().until(() -> Run.of("put k v", environment).exitCode() == 0);
      cluster.members().forEach(MemberProcess::stop);
      cluster.members().forEach(member -> member.become(Members.ofThisBuild()));
      var last = cluster.members().getLast();
      cluster.members().getFirst().start();
      String waiting = cluster.endpoints().getFirst();

      soon()
          .untilAsserted(
              () -> {
                var finding = DoctorReport.of("", environment).about(waiting, "WAITS FOR");
                assertThat(finding.text()).contains("the etcd data of " + last.spec().name());
                assertThat(finding.advice()).contains("start Keelson there");
              });

      last.start();
      soon().untilAsserted(() -> DoctorReport.of("", environment).assertHealthy());
      assertThat(Run.of("get k", environment).said()).isEqualTo("k\nv\n");
    }
  }
}
