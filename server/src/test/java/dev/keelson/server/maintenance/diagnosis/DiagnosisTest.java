package dev.keelson.server.maintenance.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DowngradeInfo;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.usage.Forecast;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.maintenance.diagnosis.Failure.Kind;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** States that real members cannot be put into cheaply; the rest are in the scenario tests. */
class DiagnosisTest {
  private static final String METRICS = "keelson_stalled_workers 0.0\n";

  private List<Member> members = members(3);

  private static List<Member> members(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(
            id ->
                Member.newBuilder()
                    .setID(id)
                    .setName("m" + id)
                    .addPeerURLs("http://10.0.0." + id + ":2380")
                    .addClientURLs(url(id))
                    .build())
        .toList();
  }

  private static String url(int id) {
    return "http://10.0.0." + id + ":2379";
  }

  private static Probe.Pages pages(String unhealthy, String metrics) {
    return new Probe.Pages(
        new Probe.Health(unhealthy, ""), MetricsPage.parse(metrics), "", false, 0);
  }

  private Probe probe(int id, Probe.Pages pages, UnaryOperator<StatusResponse.Builder> change) {
    var status =
        StatusResponse.newBuilder()
            .setVersion("3.7.1")
            .setLeader(1)
            .setRaftIndex(20_000)
            .setRaftAppliedIndex(20_000)
            .setDbSizeQuota(1_000)
            .setDbSizeInUse(10);
    status.getHeaderBuilder().setMemberId(id).setClusterId(0xc1).setRevision(7);
    return new Probe(
        url(id), Optional.of(change.apply(status).build()), members, pages, Optional.empty());
  }

  private Probe with(int id, String metrics) {
    return probe(id, pages("", metrics), status -> status);
  }

  private Probe with(int id, UnaryOperator<StatusResponse.Builder> change) {
    return probe(id, pages("", METRICS), change);
  }

  private Probe well(int id) {
    return with(id, METRICS);
  }

  private static Probe down(int id) {
    return Probe.failed(url(id), new Failure(Kind.UNREACHABLE, "Connection refused"));
  }

  private static Probe waiting(int id, String reason, String metrics) {
    return new Probe(
        url(id), Optional.empty(), List.of(), pages(reason, metrics), Optional.empty());
  }

  private static List<Finding> diagnose(Probe... probes) {
    return Diagnosis.of(List.of(probes));
  }

  @Test
  void twoLeadersUnderOneClusterIdAreUrgent() {
    var majority = with(2, status -> status.setLeader(2).setRaftTerm(3));
    assertThat(SplitCluster.of(List.of(well(1), majority))).as("a failover").isEmpty();
    members = members(1);

    assertThat(Diagnosis.of(List.of(well(1), majority)))
        .singleElement()
        .satisfies(finding -> assertThat(finding.problem()).startsWith("is split"));
  }

  @Test
  void oldMemberNextToARestoredMajorityHoldsAnotherTimeline() {
    var old = with(3, status -> status.setLeader(0).setRaftAppliedIndex(30_000));
    assertThat(diagnose(well(1), well(2), old).getFirst().problem()).isEqualTo("has no leader");
    members = new ArrayList<>(members);
    members.set(2, members.get(2).toBuilder().clearName().clearClientURLs().build());

    var finding = diagnose(well(1), well(2), old).getFirst();

    assertThat(finding.problem()).startsWith("holds data of another timeline");
    assertThat(finding.advice()).contains("Stop it").doesNotContain("network");
    var restoredLate = with(3, status -> status.setLeader(0));
    assertThat(diagnose(well(1), well(2), restoredLate).getFirst().problem())
        .isEqualTo("has no leader");
  }

  @Test
  void repairedMemberNamesItsDisk() {
    String kept = "keelson_disk_corrupt_copies{directory=\"/data\",state=\"kept\"} 1.0";

    assertThat(Diagnosis.of(List.of(well(1), well(2), with(3, kept))))
        .extracting(Finding::problem)
        .containsExactly("has replaced corrupt data in /data (repairs: 1)");
  }

  /** Lists the learner as which m3 rejoins, and returns its ID. It has no client URLs yet. */
  private long addReplacement() {
    long id = Lineage.next(3, true, 0);
    members = new ArrayList<>(members);
    members.add(members.get(2).toBuilder().setID(id).setIsLearner(true).clearClientURLs().build());
    return id;
  }

  @Test
  void formerIdOfARejoiningMemberIsNotBlamedOnItsClientUrls() {
    long id = addReplacement();
    String metrics = "etcd_server_id{server_id=\"%x\"} 1.0".formatted(id);
    String reason = NotReadyReason.Code.REJOINING.with().healthText();

    assertThat(diagnose(well(1), well(2), waiting(3, reason, metrics)))
        .extracting(Finding::level, Finding::problem)
        .containsExactly(
            tuple(Level.ACT_NOW, "is being replaced by its new ID %x".formatted(id)),
            tuple(Level.WARNING, "is running but not serving: " + reason));
  }

  @Test
  void rejoiningMemberWithoutClientUrlsIsNotAMistake() {
    addReplacement();
    members.remove(2);

    assertThat(diagnose(well(1), well(2)))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.problem()).startsWith("has not finished joining the cluster");
              assertThat(one.advice()).doesNotContain("client URL", "member remove");
            });
  }

  @Test
  void leaderThatCannotCommitIsOneFindingThatNamesTheStalledDisks() {
    // The console also passes the reason, which doctor's serializable health check omits.
    for (String reason : List.of("", NotReadyReason.Code.CANNOT_COMMIT.with(2_100).healthText())) {
      var leader = probe(1, pages(reason, condition("cannot_commit")), status -> status);

      var findings = diagnose(leader, with(2, condition("wal_stalled")), down(3));

      assertThat(findings).extracting(Finding::level).containsExactly(Level.ACT_NOW, Level.ACT_NOW);
      assertThat(findings.getFirst().problem())
          .startsWith("cannot commit, and writes fail")
          .endsWith("the WAL disk is stalled on m2");
      assertThat(findings.getLast().advice()).doesNotContain("One more failure");
    }
  }

  @Test
  void lowDiskIsReportedOnceWhetherOrNotReplicationIsSuspended() {
    String suspended = NotReadyReason.Code.DISK_FULL.with().healthText();
    String shedding = condition("disk_low") + "keelson_member_shedding 1\n";

    assertThat(diagnose(well(1), well(2), with(3, condition("disk_low"))))
        .extracting(Finding::problem)
        .singleElement(STRING)
        .startsWith("is low on disk space");
    assertThat(diagnose(well(1), well(2), probe(3, pages(suspended, shedding), status -> status)))
        .extracting(Finding::problem)
        .containsExactly("is running but not serving: " + suspended);
  }

  private static String condition(String name) {
    return "keelson_member_condition{condition=\"%s\"} 1\n".formatted(name);
  }

  @ParameterizedTest
  @CsvSource({
    "blocked, 'connects to m1, but connections in the other direction fail at'",
    "unresolved, whose host name does not resolve on m1",
    "slow_lookup, whose last DNS lookup took over a second on m1"
  })
  void dialProblemNamesBothMembers(String problem, String text) {
    var dialler =
        with(1, "keelson_peer_dial_problem{peer=\"3\",problem=\"%s\"} 1.0".formatted(problem));

    assertThat(diagnose(dialler, well(2), well(3)))
        .singleElement()
        .satisfies(found -> assertThat(found.about()).isEqualTo("m3"))
        .extracting(Finding::problem, STRING)
        .contains(text);
  }

  @Test
  void clientUrlThatWasNotProbedMayBeNew() {
    var leader = with(1, "etcd_network_active_peers{Local=\"1\",Remote=\"3\"} 1.0");

    assertThat(diagnose(leader, well(2)))
        .extracting(Finding::problem)
        .singleElement(STRING)
        .endsWith("was published during this check, or reaches a different member");
  }

  @Test
  void unlistedEndpointMayBelongToAMemberWithoutClientUrls() {
    addReplacement();
    members.remove(2);

    assertThat(diagnose(well(1), well(2), down(3)))
        .filteredOn(one -> one.about().equals(url(3)))
        .extracting(Finding::advice)
        .singleElement(STRING)
        .contains("may belong to m3")
        .doesNotContain("--listen-client-urls", "remove it");
  }

  @Test
  void missingBackupsAreClaimedOnlyIfEveryMemberReportsSo() {
    String setting = "keelson_protection_setting{flag=\"backup-dir\",value=\"%s\"} 1.0\n";
    String off = setting.formatted("not set");
    String on = setting.formatted("set");
    String corrupt = NotReadyReason.Code.CORRUPT.with("/data").healthText();

    assertThat(notes(with(1, off), with(2, off), with(3, off)))
        .containsExactly("has no continuous backups, so a restore was not checked");
    for (var failing : List.of(down(3), waiting(3, corrupt, ""))) {
      assertThat(notes(with(1, off), with(2, off), failing))
          .containsExactly("was not checked for continuous backups on m3; the others write none");
    }
    assertThat(notes(with(1, off), with(2, off), with(3, on)))
        .containsExactly("has backups that were not checked yet");
    String key = "keelson_protection_setting{flag=\"backup-encrypt-to\",value=\"fingerprint 1\"} 1";
    assertThat(notes(with(1, on + key), with(2, on + key), with(3, on + key)))
        .containsExactly(
            "has encrypted backups that were not checked yet, or have no recorded digest");
    String checked = on + "keelson_backup_checked_timestamp_seconds 1.0";
    assertThat(notes(with(1, off), with(2, on), with(3, checked))).isEmpty();
  }

  private static List<String> notes(Probe... probes) {
    return diagnose(probes).stream()
        .filter(one -> one.level() == Level.NOTE)
        .map(Finding::problem)
        .toList();
  }

  @Test
  void aHealthyClusterHasNoFinding() {
    assertThat(diagnose(well(1), well(2), well(3))).isEmpty();
  }

  private List<Finding> growing(long secondsUntilFull, String prefix) {
    var forecast =
        Forecast.newBuilder()
            .setBytesPerHour(2_000_000_000)
            .setSecondsUntilFull(secondsUntilFull)
            .setPrefix(ByteString.copyFromUtf8(prefix))
            .setPrefixBytesPerHour(1_900_000_000)
            .build();
    var one = well(1);
    return diagnose(
        new Probe(
            url(1),
            one.status(),
            members,
            one.pages(),
            one.failure(),
            Optional.of(forecast),
            List.of()),
        well(2),
        well(3));
  }

  @Test
  void aGrowingStoreIsReportedWithItsPrefixAndTheHoursLeft() {
    assertThat(growing(19_800, "/registry/events/"))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.level()).isEqualTo(Level.WARNING);
              assertThat(one.problem())
                  .isEqualTo(
                      "will reach its storage quota in about 5.5 hours: it grows by 1.9 GiB per"
                          + " hour, 1.8 GiB of it under /registry/events/");
              assertThat(one.advice()).contains("`keelson du /registry/events/ --endpoints=");
            });
    assertThat(growing(600, "/\033[2J/"))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.level()).isEqualTo(Level.ACT_NOW);
              assertThat(one.problem()).endsWith("under /\\033[2J/");
              assertThat(one.advice()).contains("`keelson du --endpoints=");
            });
    assertThat(growing(10_000_000, "/slow/")).isEmpty();
  }

  @Test
  void aMissingMemberIsUrgentOnlyIfOneMoreFailureStopsWrites() {
    assertThat(diagnose(well(1), well(2), down(3)))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.level()).isEqualTo(Level.ACT_NOW);
              assertThat(one.about()).isEqualTo("m3");
              assertThat(one.problem()).isEqualTo("does not respond: Connection refused");
              assertThat(one.advice()).endsWith("One more failure will stop writes.");
            });
    members = members(5);
    assertThat(diagnose(well(1), well(2), well(3), well(4), down(5)))
        .extracting(Finding::level)
        .containsExactly(Level.WARNING);
  }

  @Test
  void aMemberThatOnlyThisMachineCannotReachIsNotDown() {
    var leader = with(1, "etcd_network_active_peers{Local=\"1\",Remote=\"3\"} 1.0");

    assertThat(diagnose(leader, well(2), down(3)))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.level()).isEqualTo(Level.WARNING);
              assertThat(one.problem()).startsWith("is connected to its peers");
              assertThat(one.advice()).startsWith("If it is starting or stopping");
            });
  }

  @Test
  void runningMembersWithoutALeaderAreNotAdvisedToRecover() {
    UnaryOperator<StatusResponse.Builder> noLeader = status -> status.setLeader(0);

    assertThat(diagnose(with(1, noLeader), with(2, noLeader), with(3, noLeader)))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.problem()).startsWith("has no leader although m1, m2, m3 are running");
              assertThat(one.advice()).doesNotContain("recover");
            });
  }

  @Test
  void aMemberWithAFullDiskNeedsDiskSpace() {
    var full = probe(3, pages("WAITS FOR room on its disk", METRICS), one -> one.setLeader(0));

    assertThat(diagnose(well(1), well(2), full))
        .singleElement()
        .satisfies(one -> assertThat(one.advice()).startsWith("Delete other files"));
  }

  /** Released members keep running in this state. */
  @Test
  void aWaitingMemberWithANewerRevisionThanTheClusterMustKeepItsData() {
    String metrics =
        """
        etcd_server_id{server_id="3"} 1.0
        etcd_debugging_mvcc_current_revision 20.0
        """;

    assertThat(diagnose(well(1), well(2), waiting(3, "NOT JOINED", metrics)))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.problem()).endsWith("is at revision 20, the serving members at 7");
              assertThat(one.advice()).startsWith("Keep its data.");
            });
  }

  @Test
  void aCommandInAReasonIsQuotedForTheShell() {
    String reason =
        NotReadyReason.Code.MOVED.with("m3", "http://m3", 3, "http://a;$(b)").healthText();

    assertThat(diagnose(well(1), well(2), well(3), waiting(4, reason, METRICS)))
        .singleElement()
        .satisfies(one -> assertThat(one.advice()).contains("--peer-urls='http://a;$(b)' "));
  }

  @Test
  void endpointsOfTwoClustersAreReported() {
    var cluster = new ArrayList<>(List.of(well(1), well(2), well(3)));
    members = members(4).subList(3, 4);
    cluster.add(
        with(4, one -> one.setHeader(one.getHeader().toBuilder().setClusterId(0xc2).build())));

    assertThat(Diagnosis.of(cluster))
        .singleElement()
        .satisfies(one -> assertThat(one.problem()).contains("c1 at revision 7", "c2 at revision"));
  }

  @Test
  void aRunningProcessThatIsNoLongerAMemberIsReported() {
    var stale = with(4, status -> status.setLeader(0).setRaftAppliedIndex(5));

    assertThat(diagnose(stale, well(1), well(2), well(3)))
        .extracting(Finding::about, Finding::problem)
        .containsExactly(tuple(url(4), "is running, but is not a member of the cluster"));
  }

  @Test
  void statusAndMetricsAreChecked() {
    String metrics =
        """
        # HELP etcd_disk_wal_fsync_duration_seconds Time of a sync
        etcd_disk_wal_fsync_duration_seconds_sum 3.0
        etcd_disk_wal_fsync_duration_seconds_count 100.0
        keelson_certificate_days_left{for="clients",file="/etc/k/a b.pem"} 7.5
        keelson_backup_last_saved_change_age_seconds 300.0
        process_max_fds 1024.0
        keelson_state_differences_total 1.0
        """;
    var sick =
        probe(
            2,
            pages("", metrics),
            status ->
                status
                    .setVersion("3.6.0")
                    .setRaftAppliedIndex(5)
                    .setDbSizeInUse(900)
                    .addErrors("memberID:2  alarm:NOSPACE "));

    assertThat(diagnose(well(1), sick, well(3)))
        .extracting(Finding::problem)
        .containsExactly(
            "refuses writes: m2 has raised the NOSPACE alarm",
            "has a slow disk: a WAL sync takes 30 ms",
            "has an unfinished upgrade: 3.6.0 on m2; 3.7.1 on m1, m3",
            "is 19995 Raft log entries behind",
            "has used 90% of its quota",
            "has a backup location that lacks the changes of the last 300 s",
            "has a certificate that expires in 7.5 days",
            "has detected, since it started, that another member's data differed",
            "has a low limit on open files and connections");
  }

  private static String pace(double recentMillis, double lagSeconds) {
    return "keelson_wal_recent_latency_seconds %s\nkeelson_member_lag_seconds %s\n"
        .formatted(recentMillis / 1_000, lagSeconds);
  }

  private static String meanSync(int millis) {
    return "etcd_disk_wal_fsync_duration_seconds_count 1000\n"
        + "etcd_disk_wal_fsync_duration_seconds_sum %d\n".formatted(millis);
  }

  private List<String> problems(String first, String second, String third) {
    return diagnose(with(1, first), with(2, second), with(3, third)).stream()
        .map(one -> one.level() + " " + one.about() + " " + one.problem())
        .toList();
  }

  @Test
  void slowDiskIsComparedWithPeersOfAnyBuild() {
    assertThat(problems(pace(2, 0), pace(200, 0) + meanSync(2), meanSync(3)))
        .containsExactly(
            "WARNING m2 has a slow disk: a WAL sync takes 200 ms, compared with 2.0 ms on m1,"
                + " 3.0 ms on m3");
  }

  @Test
  void briefOrPastSlownessIsNotReported() {
    assertThat(problems(pace(2, 0), pace(30, 2) + meanSync(2), pace(2, 0) + meanSync(90)))
        .isEmpty();
  }

  @Test
  void memberIsNotBlamedWhileASlowerOneIsNot() {
    assertThat(problems(meanSync(5), pace(22, 0) + meanSync(2), meanSync(11)))
        .singleElement(STRING)
        .startsWith("WARNING cluster has slow disks");
  }

  @Test
  void noMemberIsBlamedIfAllAreSlow() {
    assertThat(problems(pace(90, 4), pace(200, 9), pace(70, 5)))
        .containsExactly(
            "WARNING cluster does not keep up: the lag is 4.0 s on m1, 9.0 s on m2, 5.0 s on m3",
            "WARNING cluster has slow disks: a WAL sync takes 90 ms on m1, 200 ms on m2, 70 ms on"
                + " m3");
    assertThat(problems(meanSync(9), meanSync(12), meanSync(8)))
        .singleElement(STRING)
        .startsWith("WARNING cluster has slow disks");
  }

  @Test
  void memberFarSlowerThanItsSlowPeersIsNamed() {
    assertThat(problems(meanSync(12), meanSync(200), meanSync(11)))
        .singleElement(STRING)
        .startsWith("WARNING m2 has a slow disk");
  }

  @Test
  void laggingMemberIsNamedWhetherOrNotItSheds() {
    String sheds = "keelson_member_shedding 1\n";
    String peers = ", compared with 0.0 s on m1, 0.1 s on m3";

    assertThat(problems(pace(2, 0), pace(2, 12), pace(2, 0.1)))
        .containsExactly("WARNING m2 does not keep up: its lag is 12 s" + peers);
    assertThat(problems(pace(2, 0), pace(2, 12) + sheds, pace(2, 0.1)))
        .containsExactly("ACT_NOW m2 sheds its clients: its lag is 12 s" + peers);
    assertThat(problems(pace(2, 0), pace(900, 0.2) + sheds, pace(2, 0.1)))
        .containsExactly(
            "WARNING m2 sheds its clients: its lag is 0.2 s"
                + peers
                + "; a WAL sync takes 900 ms, compared with 2.0 ms on m1, 2.0 ms on m3");
  }

  @Test
  void aCorruptAlarmIsReportedOnceAndNamesItsMember() {
    UnaryOperator<StatusResponse.Builder> alarms =
        status -> status.addErrors("memberID:3 alarm:CORRUPT").addErrors("alarm:CORRUPT");

    assertThat(diagnose(with(1, alarms), with(2, alarms), with(3, alarms)))
        .extracting(Finding::problem)
        .satisfiesExactly(
            one -> assertThat(one).contains("the data of m3 differs"),
            one -> assertThat(one).contains("no majority agrees"));
  }

  @Test
  void buildsAreComparedAlthoughTheirApiVersionIsTheSame() {
    var versionPages =
        List.of(
            "{\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\"}",
            "{\"etcdserver\":\"3.7.1\",\"keelson\":\"0.1.0\",\"commit\":\"34c18d46\"}",
            "404 page not found");
    var probes = new ArrayList<Probe>();
    for (String page : versionPages) {
      var pages =
          new Probe.Pages(
              new Probe.Health("", ""), MetricsPage.parse(METRICS), Builds.of(page), false, 0);
      probes.add(probe(probes.size() + 1, pages, status -> status));
    }

    assertThat(Diagnosis.of(probes))
        .extracting(Finding::problem)
        .containsExactly(
            "has an unfinished upgrade: 0.1.0 (34c18d46) on m2; 3.7.1 (no build id) on m1");
  }

  @Test
  void aFeatureLevelBelowTheMembersLevelIsAnUnfinishedUpgrade() {
    String levels =
        "keelson_feature_level{scope=\"member\"} 1.0\nkeelson_feature_level{scope=\"cluster\"} ";
    String low = levels + "0.0";

    assertThat(diagnose(with(1, low), with(2, low), with(3, "etcd_server_has_leader 1.0")))
        .extracting(Finding::problem)
        .singleElement()
        .asString()
        .startsWith("has an unfinished upgrade: the feature level is 0 instead of 1");
    assertThat(diagnose(with(1, low), with(2, levels + "1.0"), with(3, low))).isEmpty();
  }

  @Test
  void memberThatHasNeverJoinedIsNoUnfinishedUpgrade() {
    String level = "keelson_feature_level{scope=\"member\"} 1.0";
    members = new ArrayList<>(members);
    members.set(2, members.get(2).toBuilder().clearName().clearClientURLs().build());

    assertThat(diagnose(with(1, level), with(2, level)))
        .extracting(Finding::problem)
        .singleElement(STRING)
        .startsWith("has never joined");
  }

  @Test
  void featureLevelIsNotReportedWithoutALeaderToRaiseIt() {
    var pages = pages("", "keelson_feature_level{scope=\"member\"} 1.0");

    assertThat(diagnose(probe(1, pages, StatusResponse.Builder::clearLeader)))
        .extracting(Finding::problem)
        .noneMatch(problem -> problem.contains("upgrade"));
  }

  @Test
  void pastBackupFailuresCountOnlyOnBuildsThatCannotReportTheirEnd() {
    String failed = "keelson_backup_failures_total 2.0\n";
    String since = failed + "keelson_backup_failing_since_timestamp_seconds ";

    assertThat(diagnose(with(1, failed), with(2, since + "0.0"), with(3, since + "86400.0")))
        .extracting(Finding::about, one -> one.problem().replaceFirst(";.*", ""))
        .containsExactly(
            tuple("m1", "has failed to write backups since it started (failures: 2)"),
            tuple("m3", "has been failing to write backups since 1970-01-02T00:00:00Z"));
  }

  @Test
  void settingsAreComparedOnlyAmongMembersThatReportThem() {
    String keep = "keelson_protection_setting{flag=\"backup-keep\",value=\"%d\"} 1.0";

    assertThat(diagnose(with(1, keep.formatted(24)), well(2), with(3, keep.formatted(24))))
        .isEmpty();
    assertThat(diagnose(with(1, keep.formatted(24)), well(2), with(3, keep.formatted(3))))
        .extracting(Finding::level, Finding::problem)
        .containsExactly(
            tuple(Level.WARNING, "has members that differ in --backup-keep: 24 on m1; 3 on m3"));
  }

  @Test
  void backupLagNamesTheLeader() {
    String lag = "keelson_backup_last_saved_change_age_seconds 300.0";

    assertThat(diagnose(with(1, lag), with(2, lag), well(3)))
        .extracting(Finding::advice)
        .satisfiesExactly(
            own -> assertThat(own).contains("m1 is the leader").doesNotContain("mount"),
            follower -> assertThat(follower).contains("--backup-dir of the leader, m1,"));
  }

  @Test
  void aFollowerWhoseLocationStopsGrowingIsReported() {
    String age = "keelson_backup_last_saved_change_age_seconds ";
    String limited = "keelson_backup_lag_limit_seconds 10.0\n" + age;

    assertThat(diagnose(with(1, limited + "0.0"), with(2, limited + "12.0"), with(3, age + "12.0")))
        .extracting(Finding::about, Finding::problem)
        .containsExactly(
            tuple("m2", "has a backup location that lacks the changes of the last 12 s"));
  }

  @Test
  void onlyBuildsThatFreeAFullLocationPromiseIt() {
    String failing = "keelson_backup_failing_since_timestamp_seconds 1.0\n";

    assertThat(
            diagnose(
                with(1, failing),
                with(2, failing + "keelson_backup_lag_limit_seconds 10.0"),
                well(3)))
        .extracting(Finding::advice)
        .satisfiesExactly(
            older -> assertThat(older).contains("add disk space").doesNotContain("expired"),
            newer -> assertThat(newer).contains("deletes expired backups", "add disk space"));
  }

  @Test
  void lostAuditLinesAreAWarningForAnHour() {
    String lost = "keelson_audit_lost_lines_total 225.0\nkeelson_clock_seconds 90000.0\n";
    String last = lost + "keelson_audit_last_loss_timestamp_seconds ";
    String problem = "has lost audit log lines since it started (lines: 225)";

    assertThat(diagnose(with(1, lost), with(2, last + "86400.0"), with(3, last + "86399.0")))
        .extracting(Finding::level, Finding::problem)
        .containsExactly(
            tuple(Level.WARNING, problem),
            tuple(Level.WARNING, problem + ", most recently at 1970-01-02T00:00:00Z"),
            tuple(Level.NOTE, problem + ", most recently at 1970-01-01T23:59:59Z"));
  }

  @Test
  void aDowngradeInProgressIsReported() {
    members = members(2);
    var target = DowngradeInfo.newBuilder().setEnabled(true).setTargetVersion("3.6.0");
    var lowered = with(1, status -> status.setDowngradeInfo(target).setStorageVersion("3.6.0"));
    var behind = with(2, status -> status.setDowngradeInfo(target).setStorageVersion("3.7.0"));

    assertThat(diagnose(lowered, behind))
        .extracting(Finding::problem)
        .containsExactly(
            "has a downgrade to version 3.6.0 in progress, which waits until all members are"
                + " running");
  }

  @Test
  void outdatedJavaIsOneNote() {
    String old = "keelson_build_info{java=\"25.0.3+9-LTS\"} 1\n";
    String current = "keelson_build_info{java=\"25.0.99+1\"} 1\n";

    assertThat(diagnose(with(1, old), with(2, current), with(3, old)))
        .extracting(Finding::level, Finding::problem)
        .containsExactly(
            tuple(
                Level.NOTE,
                "runs Java 25.0.3+9-LTS, which has published security flaws, on m1, m3"));
  }

  @Test
  void aContainerMayBeTooSmallForItsMember() {
    String needed = "keelson_memory_needed_bytes 9.39524096E8\n";
    String small = needed + "keelson_memory_limit_bytes 8.388608E8\n";
    String tiny = needed + "keelson_memory_limit_bytes 5.36870912E8\nkeelson_processor_limit 0.5\n";
    String problem = "has too little memory: it may use 896 MiB, and the limit is ";

    assertThat(diagnose(with(1, small), with(2, tiny), well(3)))
        .extracting(Finding::level, Finding::about, Finding::problem)
        .containsExactly(
            tuple(Level.ACT_NOW, "m2", problem + "512 MiB"),
            tuple(Level.WARNING, "m1", problem + "800 MiB"),
            tuple(Level.WARNING, "m2", "is limited to 0.50 CPUs"));
  }

  @Test
  void aLoopbackPeerUrlIsUnreachableForOtherMachines() {
    members = new ArrayList<>(members);
    members.set(1, members.get(1).toBuilder().setPeerURLs(0, "http://localhost:2380").build());

    assertThat(diagnose(well(1), well(2), well(3)))
        .extracting(Finding::problem)
        .containsExactly(
            "advertises the peer URL http://localhost:2380, which other machines cannot reach");
  }

  @Test
  void missingMetricsAreReported() {
    assertThat(diagnose(well(1), with(2, ""), well(3)))
        .singleElement()
        .satisfies(one -> assertThat(one.problem()).startsWith("does not serve its metrics"));
  }

  @Test
  void aClusterThatStartedEmptyMayOnlyLackItsVolumes() {
    String reason = NotReadyReason.Code.STARTED_EMPTY.with("http://m3").healthText();

    assertThat(diagnose(well(1), well(2), probe(3, pages(reason, METRICS), status -> status)))
        .singleElement()
        .satisfies(
            one -> {
              assertThat(one.problem()).isEqualTo("fails its health check: " + reason);
              assertThat(one.advice()).containsSubsequence("mount", "snapshot restore");
            });
  }

  @Test
  void clocksAreComparedWithEachOther() {
    assertThat(diagnose(ahead(1, 5), ahead(2, 5), well(3))).isEmpty();
    assertThat(diagnose(ahead(1, 0), ahead(2, 5), ahead(3, 5)))
        .extracting(Finding::problem)
        .containsExactly("has clocks that differ by 5.0 s");
  }

  private Probe ahead(int id, double seconds) {
    var metrics = MetricsPage.parse("keelson_clock_seconds 1.0");
    return probe(
        id,
        new Probe.Pages(new Probe.Health("", ""), metrics, "", false, seconds),
        status -> status);
  }

  @Test
  void standbyThatIsNotFollowedIsUrgent() {
    String standby = "keelson_migration_standby 1\nkeelson_migration_standby_age_seconds ";
    assertThat(diagnose(with(1, standby + 61), well(2), well(3)))
        .singleElement()
        .returns(Level.ACT_NOW, Finding::level)
        .matches(found -> found.problem().endsWith("current 61 s ago"));
    assertThat(diagnose(with(1, standby + -1), well(2), well(3)).getFirst().problem())
        .endsWith("is not known");
  }

  @Test
  void incompleteBackupsAndUnservedEndpointsAreNoNotes() {
    assertThat(diagnose(with(1, "keelson_backup_incomplete 1"), well(2), well(3), down(4)))
        .extracting(Finding::level)
        .containsExactly(Level.WARNING, Level.WARNING);
  }
}
