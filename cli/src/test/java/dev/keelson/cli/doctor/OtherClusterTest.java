package dev.keelson.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The user names m1, and the address that m2 advertises leads to another cluster. */
@Tag("full")
@Tag("safety")
@Tag("P2")
@Timeout(300)
class OtherClusterTest {
  private static final String REFUSAL = "belongs to another cluster";
  private static final String DELETE = "{\"key\":\"L2FwcC94\"}"; // /app/x

  @TempDir private static Path folder;
  private static DrillCluster own;
  private static EmbeddedCluster other;
  private static Tunnel given;
  private static Tunnel advertised;

  @BeforeAll
  static void start() throws IOException {
    given = new Tunnel();
    advertised = new Tunnel();
    other =
        EmbeddedCluster.builder()
            .flag("election-timeout", "20000")
            .flag("bcrypt-cost", "4")
            .start();
    for (String line : List.of("user add root:r", "user grant-role root root")) {
      assertThat(run(line, other.endpoint(0)).exitCode()).isZero();
    }
    own = new DrillCluster(folder, 2);
    own.start(1, "--election-timeout=3000");
    own.start(2, "--election-timeout=3000", "--advertise-client-urls=" + advertised.url());
    DrillCluster.soon()
        .untilAsserted(
            () ->
                assertThat(run("member list", own.endpoint(1)).said())
                    .contains(advertised.url(), own.endpoint(1)));
  }

  @AfterAll
  static void stop() throws IOException {
    given.close();
    advertised.close();
    own.close();
    other.close();
  }

  @BeforeEach
  void reset() throws IOException {
    given.leadTo(own.endpoint(1));
    advertised.leadTo(other.endpoint(0));
    advertised.dropClusterId(false);
    String _ = advertised.takeTraffic();
    assertThat(run("put /app/x other", other.endpoint(0)).exitCode()).isZero();
  }

  private static Map<String, String> environment(String endpoint) {
    return Map.of(
        "ETCDCTL_ENDPOINTS", endpoint,
        "ETCDCTL_COMMAND_TIMEOUT", "60s",
        "ETCDCTL_DIAL_TIMEOUT", "60s");
  }

  private static Run run(String line, String endpoint) {
    return Run.of(line, environment(endpoint));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "defrag --cluster",
        "endpoint health --cluster",
        "endpoint status --cluster",
        "endpoint hashkv --cluster",
        "status"
      })
  void commandRefusesTheOtherCluster(String line) throws IOException {
    for (boolean older : new boolean[] {false, true}) {
      advertised.dropClusterId(older);
      var run = run(line, given.url());

      assertThat(run.said()).contains(REFUSAL);
      assertThat(run.exitCode()).isOne();
    }
    advertised.leadTo(own.endpoint(2));
    assertThat(run(line, given.url()).exitCode()).isZero();
  }

  @Test
  void statusWarnsOfEndpointsOfSeveralClusters() throws IOException {
    advertised.leadTo(own.endpoint(2));

    assertThat(run("status", given.url() + "," + other.endpoint(0)).said())
        .contains("Warning: --endpoints belong to different clusters");
    assertThat(run("status", given.url()).said()).doesNotContain("different clusters");
  }

  @Test
  void statusReportsAnAddressThatLeadsToAnotherMember() throws IOException {
    advertised.leadTo(own.endpoint(1));

    assertThat(run("status", given.url()).said())
        .containsPattern("m2 .* no response: another member responds at this address")
        .doesNotContain("Warning");
  }

  @Test
  void doctorNeitherExaminesTheOtherClusterNorBlamesTheEndpoints() {
    assertThat(run("doctor", given.url()).said().replaceAll("\\s+", " "))
        .contains("leads to a member of another cluster")
        .doesNotContain("different clusters", "of cluster");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void credentialsNeverReachTheOtherCluster(boolean older) throws Exception {
    advertised.dropClusterId(older);
    assertThat(run("auth enable", other.endpoint(0)).exitCode()).isZero();
    var ui = RunningCommand.start(environment(given.url()), "ui");
    var all = new SoftAssertions();
    try {
      for (String line : List.of("endpoint status --cluster", "status", "doctor")) {
        for (String login : List.of(" --user=root:hunter2", " --auth-jwt-token=hunter2")) {
          all.assertThat(run(line + login, given.url()).said()).contains("another cluster");
          all.assertThat(advertised.takeTraffic().contains("hunter2")).as(line + login).isFalse();
        }
      }
      ui.awaitText("Ctrl-C");
      given.leadTo("");
      var login = request(ui, "auth/authenticate", "{\"name\":\"root\",\"password\":\"hunter2\"}");
      var read = request(ui, "kv/range", DELETE).header("Authorization", "hunter2");
      for (var request : List.of(login, read)) {
        all.assertThat(send(request).body()).contains(REFUSAL);
        all.assertThat(advertised.takeTraffic().contains("hunter2")).as("ui").isFalse();
      }
    } finally {
      var _ = ui.stop();
      assertThat(run("auth disable --user=root:r", other.endpoint(0)).exitCode()).isZero();
    }
    all.assertAll();
  }

  @Test
  void doctorChecksTheAdvertisedAddressOfAMemberThatItWasGiven() throws IOException {
    var both = environment(own.endpoint(1) + "," + own.endpoint(2));
    var finding = DoctorReport.of("", both).about("m2", "leads to a member of another cluster");
    assertThat(finding.text()).contains(advertised.url());
    assertThat(finding.level()).isEqualTo("note");

    advertised.leadTo(own.endpoint(2));
    assertThat(DoctorReport.of("", both).run().said()).doesNotContain(advertised.url());
    advertised.leadTo("");
    assertThat(DoctorReport.of("", both).about("m2", advertised.url()).level())
        .isEqualTo("warning");
  }

  @Test
  void doctorSendsNoCredentialsToAnAddressInADataDirectory(@TempDir Path stopped) {
    try (var pair = new DrillCluster(stopped, 2)) {
      pair.start(1);
      pair.start(2, "--advertise-client-urls=" + advertised.url());
      DrillCluster.soon()
          .until(() -> run("member list", pair.endpoint(1)).said().contains(advertised.url()));
      pair.stop(1, 2);

      var report =
          DoctorReport.of(
              pair.dataDir(1) + " --user=root:hunter2 --dial-timeout=60s --command-timeout=60s",
              Map.of());

      assertThat(advertised.takeTraffic().contains("hunter2")).isFalse();
      assertThat(report.about(stopped.toString(), "another cluster").level()).isEqualTo("ACT NOW");
    }
  }

  @Test
  void olderProcessThatIsReplacedAfterTheCheckIsNotUsed() throws IOException {
    advertised.dropClusterId(true);
    advertised.leadTo(own.endpoint(2));
    advertised.leadToBefore("Maintenance/HashKV", other.endpoint(0));

    var run = run("endpoint hashkv --cluster --command-timeout=5s", given.url());

    assertThat(run.said()).contains("Failed to get the hash of endpoint " + advertised.url());
  }

  @Test
  void undoDoesNotWriteItsPlanToAnotherCluster() {
    assertThat(run("put /undone v", given.url()).exitCode()).isZero();
    String deleted = run("del /undone -w fields", given.url()).said();
    long revision = Long.parseLong(deleted.replaceFirst("(?s).*\"Revision\" : (\\d+).*", "$1"));
    for (int i = 0; i < revision; i++) {
      assertThat(run("put /filler v", other.endpoint(0)).exitCode()).isZero();
    }
    given.leadToBefore("KV/Txn", other.endpoint(0));

    var run = run("undo --yes " + revision, given.url());

    assertThat(run("get /undone", other.endpoint(0)).said()).isEmpty();
    assertThat(run.said()).contains(REFUSAL);
    assertThat(run.exitCode()).isNotZero();
  }

  @Test
  void editOffersNoCommandThatWouldWriteToAnotherCluster() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

    // A save fails in another way if it is sent before the client has seen its connection close.
    String said =
        DrillCluster.soon()
            .until(() -> editWhileTheEndpointMoves(pipe), text -> text.contains(REFUSAL));

    assertThat(said).contains("Your text is kept in").doesNotContain("keelson put");
  }

  private static String editWhileTheEndpointMoves(Path pipe)
      throws IOException, InterruptedException {
    given.leadTo(own.endpoint(1));
    var environment = new HashMap<>(environment(given.url()));
    environment.put("EDITOR", "cat " + pipe + " >");
    var edit = RunningCommand.start(environment, "edit", "/edited");
    try (var typing = Files.newOutputStream(pipe)) { // opens once the editor reads
      given.leadTo(other.endpoint(0));
      typing.write('m');
    }
    String said = edit.awaitEnd().said();
    Files.delete(Path.of(said.replaceFirst("(?s).* (\\S+keelson-edit-\\S+)\n.*", "$1")));
    return said;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void uiFailsOverOnlyWithinItsCluster(boolean older) throws Exception {
    advertised.dropClusterId(older);
    var ui = RunningCommand.start(environment(given.url()), "ui");
    try {
      ui.awaitText("Ctrl-C");
      given.leadTo("");
      var refused = delete(ui);
      assertThat(run("get /app/x", other.endpoint(0)).said()).contains("other");
      assertThat(refused.statusCode()).isEqualTo(502);
      assertThat(refused.body()).contains(REFUSAL).doesNotContain("may or may not");
      assertThat(ui.said()).doesNotContain("Now forwarding");

      advertised.leadTo(own.endpoint(2));
      assertThat(delete(ui).statusCode()).isEqualTo(200);

      advertised.leadTo(other.endpoint(0));
      given.leadTo(other.endpoint(0));
      assertThat(delete(ui).statusCode()).isEqualTo(502);
      assertThat(delete(ui).statusCode()).isEqualTo(502);
      assertThat(ui.said())
          .containsOnlyOnce("Not forwarding to " + given.url())
          .contains("start this command again");

      given.leadTo(own.endpoint(1));
      assertThat(delete(ui).statusCode()).isEqualTo(200);
      assertThat(run("get /app/x", other.endpoint(0)).said()).contains("other");
    } finally {
      var _ = ui.stop();
    }
  }

  @Test
  void uiIgnoresTheAdvertisedAddressOfTheMemberThatItWasGiven() throws Exception {
    var ui = RunningCommand.start(environment(own.endpoint(2)), "ui");
    ui.awaitText("Ctrl-C");

    assertThat(ui.stop().said()).doesNotContain(advertised.url());
  }

  private static HttpResponse<String> delete(RunningCommand ui) throws Exception {
    return send(request(ui, "kv/deleterange", DELETE));
  }

  private static HttpRequest.Builder request(RunningCommand ui, String path, String body) {
    var address = URI.create(ui.said().replaceFirst("(?s).*Console: (\\S+).*", "$1"));
    return HttpRequest.newBuilder(address.resolve("/v3/" + path))
        .header("Keelson-Ui-Token", address.getQuery().substring("token=".length()))
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
