package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.inspect.RevisionResponse;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.server.backup.AgeKey;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.maintenance.diagnosis.Diagnosis;
import dev.keelson.server.maintenance.diagnosis.Failure;
import dev.keelson.server.maintenance.diagnosis.MetricsPage;
import dev.keelson.server.maintenance.diagnosis.Probe;
import io.grpc.BindableService;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Produces messages from simulated states, and runs their commands on a real member. */
@Tag("full")
class OfferedAdviceTest {
  private static final String HAS_BACKUPS =
      "keelson_protection_setting{flag=\"backup-dir\",value=\"set\"} 1\n";

  private static final Member LEADER = member(1, "m1", "http://m1.invalid");

  @TempDir private static Path folder;
  private static DrillCluster cluster;

  @BeforeAll
  static void start() {
    cluster = new DrillCluster(folder, 1).startWithData("--backup-dir=" + folder.resolve("plain"));
    cluster.run("snapshot backup");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Member member(long id, String name, String peerUrl) {
    return Member.newBuilder().setID(id).setName(name).addPeerURLs(peerUrl).build();
  }

  /** The advice for members that all have these metrics and the real member's endpoint. */
  private static String advice(String problem, String metrics, Member... members) {
    var pages = new Probe.Pages(new Probe.Health("", ""), MetricsPage.parse(metrics), "", false, 0);
    var probes = new ArrayList<Probe>();
    for (Member member : members) {
      var header = ResponseHeader.newBuilder().setMemberId(member.getID());
      var status = Optional.of(StatusResponse.newBuilder().setHeader(header).setLeader(1).build());
      probes.add(new Probe(cluster.endpoint(1), status, List.of(members), pages, Optional.empty()));
    }
    return advice(problem, probes);
  }

  private static String advice(String problem, List<Probe> probes) {
    var found = Diagnosis.of(probes);
    var matching = found.stream().filter(one -> one.problem().contains(problem)).toList();
    assertThat(matching).as("%s", found).hasSize(1);
    return matching.getFirst().advice();
  }

  /** For messages whose author cannot know how the reader connects. */
  private static Pasted configuredShell() {
    return new Pasted(folder, cluster.environment(), "");
  }

  @ParameterizedTest
  @CsvSource({
    "has incomplete backups, keelson_backup_incomplete 1",
    "were not checked yet, keelson_backup_checked_timestamp_seconds 0",
    "cannot be restored, keelson_backup_trial_failures_total 1"
  })
  void backupsAreVerified(String problem, String metric) {
    String advice =
        advice(problem, HAS_BACKUPS + metric, LEADER).replace("LOCATION", folder + "/plain");

    assertThat(cluster.shell().follow(advice, "snapshot verify"))
        .contains("can be restored", ": OK");
  }

  @Test
  void encryptedBackupsAreVerifiedWithAnIdentity() throws IOException {
    String metrics =
        """
        keelson_backup_checked_timestamp_seconds 1
        keelson_protection_setting{flag="backup-encrypt-to",value="fingerprint 1"} 1
        """;
    Path location = folder.resolve("encrypted");
    var key = AgeKey.generate(folder.resolve("identity"));
    try (var other = new DrillCluster(folder.resolve("other"), 1)) {
      other.startWithData("--backup-dir=" + location, "--backup-encrypt-to=" + key.publicKey());
      other.run("snapshot backup");
    }
    String advice =
        advice("has encrypted backups", HAS_BACKUPS + metrics, LEADER)
            .replace("LOCATION", location.toString())
            .replace("FILE", key.file().toString());

    assertThat(cluster.shell().follow(advice, "snapshot verify"))
        .contains("can be restored", ": OK");
  }

  @Test
  void topShowsTheClientsOfASlowCluster() {
    String advice =
        advice(
            "does not keep up: the lag",
            "keelson_member_lag_seconds 9",
            LEADER,
            member(2, "m2", "http://m2.invalid"));

    soon()
        .untilAsserted(
            () -> {
              cluster.run("get k");
              assertThat(cluster.shell().follow(advice, "top")).contains("CLIENT", " 127.0.0.1\n");
            });
  }

  @Test
  void doctorChecksAMemberThatCannotReportToTheConsole() {
    var probe = Probe.failed(cluster.endpoint(1), new Failure(Failure.Kind.OLDER_RELEASE, ""));
    String doctor = Pasted.offered(advice("runs an older release", List.of(probe)), "doctor");

    assertThat(configuredShell().run(doctor).said()).contains("(CORS) on m1");
  }

  @Test
  void peerUrlIsUpdated() {
    String added = cluster.run("member add m2 --learner --peer-urls=" + cluster.peerUrl(2));
    String hex = added.replaceFirst("(?s).*?Member +(\\p{XDigit}+) added.*", "$1");
    long id = Long.parseUnsignedLong(hex, 16);
    try {
      String advice =
          advice("advertises the peer URL", "", LEADER, member(id, "m2", cluster.peerUrl(2)));
      cluster.shell().follow(advice.replace("URL", cluster.peerUrl(3)), "member update");
      assertThat(cluster.run("member list")).contains(cluster.peerUrl(3));

      var moved = NotReadyReason.Code.MOVED.with("m2", cluster.peerUrl(3), id, cluster.peerUrl(4));
      configuredShell().follow(moved.healthText(), "member update");
      assertThat(cluster.run("member list")).contains(cluster.peerUrl(4));
    } finally {
      cluster.run("member remove " + hex);
    }
  }

  /** What a command prints for a scripted member, with the address of the real one. */
  private static String refusal(String command, BindableService service) throws IOException {
    var scripted =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .build()
            .start();
    try {
      String endpoint = "127.0.0.1:" + scripted.getPort();
      String line = "keelson " + command + " --dial-timeout=2m --endpoints=" + endpoint;
      return cluster.shell().run(line).said().replace(endpoint, cluster.endpoint(1));
    } finally {
      scripted.shutdownNow();
    }
  }

  @Test
  void memberListShowsTheIdForAnAmbiguousName() throws IOException {
    var twins =
        new ClusterGrpc.ClusterImplBase() {
          @Override
          public void memberList(
              MemberListRequest request, StreamObserver<MemberListResponse> out) {
            var members = List.of(member(1, "m1", ""), member(2, "m1", ""));
            out.onNext(MemberListResponse.newBuilder().addAllMembers(members).build());
            out.onCompleted();
          }
        };

    String list = cluster.shell().follow(refusal("move-leader m1", twins), "member list");

    String id = list.split(",", 2)[0];
    assertThat(cluster.run("move-leader " + id)).contains("transferred", id);
  }

  @Test
  void logShowsTheRevisionForAnUnknownTime() throws IOException {
    var withoutTimes =
        new InspectGrpc.InspectImplBase() {
          @Override
          public void revision(RevisionRequest request, StreamObserver<RevisionResponse> out) {
            out.onNext(RevisionResponse.newBuilder().setLatestRevision(2).build());
            out.onCompleted();
          }
        };

    String log = cluster.shell().follow(refusal("get k --at=1h", withoutTimes), "log");

    assertThat(log).containsPattern("(?m)^ *2 .* k\\b");
  }
}
