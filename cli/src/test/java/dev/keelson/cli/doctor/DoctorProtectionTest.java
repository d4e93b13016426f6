package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups and the audit log protect a cluster only if they work on every member. */
@Timeout(300)
@Tag("full")
@Tag("safety")
class DoctorProtectionTest {
  private static final String KEY =
      "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

  @TempDir private Path folder;

  @Test
  void differentFlagsAreReportedByDoctorAndTheConsoleUntilTheyAreEqual() {
    try (var cluster = new DrillCluster(folder, 3)) {
      cluster.start(1, flags(1, "--backup-encrypt-to=" + KEY, "--audit-log-reads=/a,/b"));
      cluster.start(2, flags(2, "--backup-interval=90m", "--backup-keep=3"));
      cluster.start(3);
      String[] differences = {
        "--audit-log: not set on m3; set on m1, m2",
        "--audit-log-reads: fingerprint on m1; not set on m2",
        "--backup-dir: not set on m3; set on m1, m2",
        "--backup-encrypt-to: fingerprint on m1; not set on m2",
        "--backup-interval: 1h on m1; 1h30m on m2",
        "--backup-keep: 24 on m1; 3 on m2",
        "--backup-retention: 24h on m1; 4h30m on m2"
      };

      soon()
          .untilAsserted(
              () ->
                  assertThat(differencesIn(cluster.doctor("").run().said()))
                      .containsExactly(differences));
      soon()
          .untilAsserted(
              () -> assertThat(differencesIn(console(cluster))).containsExactly(differences));

      for (int member = 2; member <= 3; member++) {
        cluster.stop(member);
        cluster.start(
            member,
            flags(
                member,
                "--backup-encrypt-to=" + KEY,
                "--audit-log-reads=/b,/a",
                "--backup-retention=1440m",
                "--backup-keep=24"));
      }
      soon().untilAsserted(() -> cluster.run("put k v"));
      cluster.awaitRepaired();
    }
  }

  /** Each member has its own paths, which is no difference. */
  private String[] flags(int member, String... more) {
    var paths =
        Stream.of(
            "--backup-dir=" + folder.resolve("backups" + member),
            "--audit-log=" + folder.resolve("audit" + member));
    return Stream.concat(paths, Stream.of(more)).toArray(String[]::new);
  }

  private static List<String> differencesIn(String findings) {
    return Pattern.compile("has members that differ in ([^\"\n]*)")
        .matcher(findings)
        .results()
        .map(found -> found.group(1).replaceAll("fingerprint \\p{XDigit}{8}", "fingerprint"))
        .toList();
  }

  private static String console(DrillCluster cluster) throws IOException, InterruptedException {
    return send(
        request(cluster, 1, "/v3/keelson/inspect/cluster")
            .POST(HttpRequest.BodyPublishers.ofString("{}")));
  }

  private static HttpRequest.Builder request(DrillCluster cluster, int member, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(member) + path));
  }

  private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    try (var http = HttpClient.newHttpClient()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void followersReportALeaderThatWritesToAnotherLocation() {
    try (var cluster = new DrillCluster(folder, 3)) {
      String shared = "--backup-dir=" + folder.resolve("shared");
      var members =
          List.of(
              cluster.start(1, shared),
              cluster.start(2, shared),
              cluster.start(3, "--backup-dir=" + folder.resolve("mount-point")));
      // A follower saves the changes itself until another member has used its location.
      for (int member = 1; member <= 3; member++) {
        lead(cluster, members.get(member - 1));
        var metrics = request(cluster, member, "/metrics");
        soon()
            .untilAsserted(
                () ->
                    assertThat(send(metrics))
                        .contains("keelson_backup_last_saved_change_age_seconds 0.0\n"));
      }
      String stalled = "has a backup location that lacks the changes";

      soon()
          .untilAsserted(
              () -> {
                lead(cluster, members.getLast());
                assertThat(cluster.doctor("").about("m1", stalled).advice())
                    .contains("mount", "the leader, m3,");
                assertThat(console(cluster)).contains(stalled);
              });

      lead(cluster, members.getFirst());
      cluster.awaitRepaired();

      var timeline = cluster.awaitFinding("", "cluster", "saves its backups in timeline");
      assertThat(timeline.level()).isEqualTo("note");
      assertThat(cluster.run("snapshot status -w json " + folder.resolve("shared")))
          .contains(
              "\"history\":\"" + timeline.text().replaceFirst(".* timeline (\\w+).*", "$1") + '"');
    }
  }

  /** Makes the member the leader, and writes a key. */
  private static void lead(DrillCluster cluster, KeelsonServer member) {
    soon()
        .untilAsserted(
            () -> {
              if (!member.status().isLeader()) {
                cluster.run("move-leader " + Long.toHexString(member.status().id()));
              }
              cluster.run("put k v");
            });
  }

  @Test
  void lostAuditLinesAreReported() throws IOException {
    Path volume = Files.createDirectory(folder.resolve("volume"));
    try (var cluster =
        new DrillCluster(folder, 1).startWithData("--audit-log=" + volume.resolve("audit.log"))) {
      Files.move(volume, folder.resolve("unmounted"));
      cluster.run("put unrecorded 1");

      var finding = cluster.awaitFinding("", "m1", "has lost audit log lines");

      assertThat(finding.level()).isEqualTo("warning");
      assertThat(finding.text()).contains("most recently at 2");
      soon().untilAsserted(() -> assertThat(console(cluster)).contains("has lost audit log lines"));
    }
  }

  @Test
  void memberWithAWrongClockKeepsTheRulesOfClients() {
    try (var cluster = new DrillCluster(folder, 3)) {
      cluster.start(1);
      cluster.start(2);
      var ahead = cluster.start(3, config -> aDayAhead(Machine.own(config)));
      soon().until(ahead::knowsAll);
      soon()
          .untilAsserted(
              () ->
                  cluster.run(
                      "quota set --client=127.0.0.1 --block --for=1h --endpoints="
                          + cluster.endpoint(1)));
      cluster.run("quota set --client=other --block --endpoints=" + cluster.endpoint(3));

      assertThat(Run.of("get k --endpoints=" + cluster.endpoint(3), Map.of()).said())
          .contains("blocked by");
    }
  }

  private static Machine aDayAhead(Machine own) {
    return new Machine(
        own.tuning(),
        own.clock(),
        () -> own.epochSeconds().getAsLong() + 86_400,
        () -> own.epochMillis().getAsLong() + 86_400_000,
        own.random(),
        own.workers(),
        own.disk(),
        own.engines(),
        own.space(),
        own.peers());
  }

  @Test
  void twoCopiesOfOneMemberAreASplitCluster() throws Exception {
    try (var cluster = new DrillCluster(folder, 1).startWithData()) {
      cluster.stop(1);
      assertThat(
              new ProcessBuilder(
                      "cp", "-a", cluster.dataDir(1).toString(), cluster.dataDir(2).toString())
                  .start()
                  .waitFor())
          .isZero();
      cluster.start(2, "--initial-cluster=m2=" + cluster.peerUrl(2));
      cluster.start(1);
      String both = "--endpoints=" + cluster.endpoint(1) + "," + cluster.endpoint(2);
      assertThat(cluster.awaitFinding(both, "cluster", "is split").level()).isEqualTo("ACT NOW");

      String patient = "status --command-timeout=30s ";
      var status = Run.of(patient + both, Map.of());
      assertThat(status.exitCode()).isOne();
      assertThat(status.said())
          .contains("Warning: cluster is split", cluster.endpoint(1), cluster.endpoint(2));
      String twice = "--endpoints=%1$s,http://%1$s".formatted(cluster.endpoint(1));
      assertThat(Run.of(patient + twice, Map.of()).said()).doesNotContain("Warning");
    }
  }
}
