package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Pasted;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Doctor distinguishes a member that refuses this client from one that is down. */
@Timeout(300)
@Tag("full")
@Tag("safety")
class DoctorAccessTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir private Path folder;

  @Test
  void aStoppedMemberIsToBeStarted() {
    try (var cluster = new DrillCluster(folder, 1).startWithData()) {
      cluster.stop(1);

      var report = cluster.doctor("");

      assertThat(report.run().exitCode()).isEqualTo(2);
      assertThat(report.run().said()).doesNotContain("keelson up");
      assertThat(report.about(cluster.endpoint(1), "does not respond: Connection refused").advice())
          .startsWith("Start the member");
      cluster.start(1);
      cluster.awaitRepaired();
    }
  }

  @Test
  void aHealthyClusterWithAuthenticationNeedsAUser() {
    try (var cluster = new DrillCluster(folder, 1).startWithData("--bcrypt-cost=4")) {
      cluster.run("user add root:secret");
      cluster.run("user grant-role root root");
      cluster.run("auth enable");

      var anonymous = cluster.doctor("");
      var finding = anonymous.about("cluster", "requires authentication");

      assertThat(anonymous.problems()).containsExactly(finding);
      assertThat(finding.level()).isEqualTo("warning");
      assertThat(finding.advice()).contains("--user=NAME");
      assertThat(cluster.doctor("--user=root:wrong").problems())
          .singleElement()
          .satisfies(one -> assertThat(one.text()).startsWith("cluster rejects the credentials"));
      cluster.doctor("--user=root:secret").assertHealthy();

      cluster.run("member add m2 --learner --user=root:secret --peer-urls=" + cluster.peerUrl(2));
      String both = cluster.initialCluster() + ",m2=" + cluster.peerUrl(2);
      cluster.start(2, "--initial-cluster=" + both, "--initial-cluster-state=existing");
      soon().untilAsserted(() -> cluster.doctor("--user=root:secret").assertHealthy());
    }
  }

  @Test
  void eachTlsMistakeNamesTheFlagThatCorrectsIt() throws IOException {
    Instant now = Instant.now();
    var authority = CertificateAuthority.create("ours", now, YEAR);
    authority.write(files("ca"));
    authority
        .issue(CertificateProfile.member("m1", List.of("127.0.0.1"), now, YEAR))
        .write(files("server"));
    authority.issue(CertificateProfile.client("ann", now, YEAR)).write(files("ann"));
    String ca = " --cacert=" + files("ca").certificate();
    String own = " --cert=" + files("ann").certificate() + " --key=" + files("ann").key();
    try (var cluster = new DrillCluster(folder, 1).startWithData()) {
      String endpoint = cluster.endpoint(1);
      String url = "https://" + endpoint;
      assertAdvice(cluster, url, ca, "does not use TLS", "http://");

      cluster.stop(1);
      startWithTls(cluster, "server");

      assertAdvice(cluster, endpoint, "", "requires TLS", "https://");
      assertAdvice(cluster, url, "", "from a CA that is not trusted", "--cacert");
      assertAdvice(cluster, url, ca, "valid client certificate", "--cert=");
      soon().untilAsserted(() -> cluster.doctor("--endpoints=" + url + ca + own).assertHealthy());
      var nowhere = Pasted.typing(folder, cluster.environment()).environment();
      followAdvice(new Pasted(folder, nowhere, " --endpoints=" + url + ca + own), cluster);

      cluster.stop(1);
      authority
          .issue(CertificateProfile.member("m1", List.of("elsewhere.invalid"), now, YEAR))
          .write(files("misnamed"));
      startWithTls(cluster, "misnamed");

      assertAdvice(cluster, url, ca + own, "not valid for this address", "issue a certificate");
    }
  }

  /** Each command needs the endpoints and the certificates with which doctor was run. */
  private static void followAdvice(Pasted shell, DrillCluster cluster) {
    shell.type("member add m2 --learner --peer-urls=" + cluster.peerUrl(2));
    String inUse = Pasted.offered(shell.type("doctor " + cluster.dataDir(1)), "doctor");
    String said = shell.run(inUse.replace("ENDPOINTS", cluster.endpoint(1))).said();
    String directory = cluster.dataDir(2).toString();
    assertThat(shell.run(Pasted.offered(said, "doctor").replace("DATA_DIR", directory)).said())
        .contains(directory + " does not exist");
    shell.follow(said, "member remove");
    assertThat(shell.type("member list").lines()).hasSize(1);

    String pattern = "\"-it's \\`a\\`/\"";
    shell.succeed("keelson quota set --keys=1 --read-rate=1" + shell.flags() + " -- " + pattern);
    shell.succeed("keelson put" + shell.flags() + " -- " + pattern + "k " + "v".repeat(500));
    String get = "keelson get --command-timeout=1s" + shell.flags() + " -- " + pattern + "k";
    soon()
        .until(
            () -> shell.run(get).exitCode() != 0 && shell.type("doctor").contains("quota delete"));
    said = shell.type("doctor");
    assertThat(shell.follow(said, "quota list")).contains("-it's `a`/");
    shell.follow(said, "quota delete");
    assertThat(shell.type("quota list")).contains("No quotas");
  }

  private void startWithTls(DrillCluster cluster, String certificate) {
    String url = "https://" + cluster.endpoint(1);
    cluster.start(
        1,
        "--listen-client-urls=" + url,
        "--advertise-client-urls=" + url,
        "--cert-file=" + files(certificate).certificate(),
        "--key-file=" + files(certificate).key(),
        "--trusted-ca-file=" + files("ca").certificate(),
        "--client-cert-auth");
  }

  private CertificateFiles files(String name) {
    return new CertificateFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  private static void assertAdvice(
      DrillCluster cluster, String endpoint, String flags, String problem, String advice) {
    var report = cluster.doctor("--endpoints=" + endpoint + flags);
    assertThat(report.about(endpoint, problem).advice()).contains(advice);
    assertThat(report.problems()).hasSize(1);
  }

  @Test
  void theCorsDefaultIsANoteThatLeavesExitCodeAndFindingsAsTheyWere() {
    try (var cluster = new DrillCluster(folder, 1).startWithData()) {
      var report = cluster.doctor("");
      var note = report.about("cluster", "accepts requests from any web origin (CORS) on m1");

      report.assertHealthy();
      assertThat(note.level()).isEqualTo("note");
      assertThat(cluster.doctor("--json").run().said())
          .containsPattern("],\"notes\":\\[\\{\"level\":\"note\",\"about\":\"cluster\"");
      for (String flag : List.of("--cors=loopback", "--enable-grpc-gateway=false")) {
        assertThat(note.advice()).contains(flag);
        cluster.stop(1);
        cluster.start(1, flag);
        cluster.awaitRepaired();
        assertThat(cluster.doctor("").run().said()).as(flag).doesNotContain("web origin");
      }
    }
  }

  @Test
  void etcdIsDiagnosedWithoutTheMetricsOfKeelson() {
    External.needsEtcd();
    try (var etcd = ProcessCluster.start(Program.Etcd.debian(), 3, List.of())) {
      var environment = Map.of("ETCDCTL_ENDPOINTS", etcd.endpoints().getFirst());
      soon().untilAsserted(() -> DoctorReport.of("", environment).assertHealthy());
      var _ = DoctorReport.of("", environment).about("cluster", "any web origin");

      var last = etcd.members().getLast();
      last.stop();

      String name = last.spec().name();
      soon().untilAsserted(() -> DoctorReport.of("", environment).about(name, "does not respond"));
      last.start();
      soon().untilAsserted(() -> DoctorReport.of("", environment).assertHealthy());
    }
  }
}
