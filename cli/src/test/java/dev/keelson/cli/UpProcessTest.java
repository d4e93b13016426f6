package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Alarms;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.cli.up.ConsoleTraining;
import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(900)
@Tag("full")
class UpProcessTest {
  @TempDir private Path scratch;
  private int base;

  @BeforeEach
  void findPorts() throws IOException {
    base = ConsoleTraining.freeBase();
  }

  @Test
  void threeMembersServeAndKeepWhatTheyWereToldOverAStop()
      throws IOException, InterruptedException {
    External.needsEtcdctl();
    try (var up = KeelsonProcess.start(scratch, "up", "--port-base=" + base)) {
      up.awaitLine("Ctrl-C stops all members.");
      assertThat(up.lines()).anyMatch(line -> line.startsWith("3 members serve after"));
      // None if the leader did not answer within a second: its name is not known then.
      assertThat(up.lines()).filteredOn(line -> line.endsWith("  leader")).hasSizeLessThan(2);
      assertPrints("OK\n", "put", "greeting", "first");
      for (var member : up.children()) {
        Awaitility.await().untilAsserted(() -> assertRequestsGoBeforeCompiler(member.pid()));
      }
      String greeting = String.join("\n", up.lines());
      String variables =
          greeting
              .lines()
              .filter(line -> line.startsWith("  export "))
              .collect(Collectors.joining("\n", "", "\n"));
      assertEventually(variables + Pasted.offered(greeting, "put"), "OK");
      assertEventually(variables + Pasted.offered(greeting, "get"), "hello");
      assertEventually(variables + Pasted.offered(greeting, "status"), "m3");
      Alarms.raise("127.0.0.1:" + base);
      stop(up);
    }
    // The directory has the cluster's ports and size.
    try (var up = KeelsonProcess.start(scratch, "up")) {
      up.awaitLine("Ctrl-C stops all members.");
      up.awaitLine("the CORRUPT alarm is active");
      assertEventually(Pasted.offered(String.join("\n", up.lines()), "alarm disarm"), "");
      assertPrints("OK\n", "put", "written", "again");
      assertPrints("greeting\nhello\n", "get", "greeting");
      stop(up);
    }
  }

  /** A busy machine may cause an election, during which a command fails. */
  private void assertEventually(String line, String expected) {
    var shell = Pasted.typing(scratch, Map.of());
    Awaitility.await()
        .atMost(KeelsonProcess.PATIENCE)
        .untilAsserted(() -> assertThat(shell.succeed(line)).contains(expected));
  }

  private static void assertRequestsGoBeforeCompiler(long member) throws IOException {
    Path tasks = Path.of("/proc/" + member + "/task");
    for (String thread : OptimizingCompiler.threads(tasks)) {
      String afterName =
          Files.readString(tasks.resolve(thread).resolve("stat")).split("\\) ", 2)[1];
      assertThat(afterName.split(" ", -1)[16]).as("niceness of " + thread).isEqualTo("10");
    }
  }

  private static void stop(TestProcess up) throws InterruptedException {
    List<ProcessHandle> members = up.children();
    assertThat(members).hasSize(3);
    up.terminate();
    assertThat(up.awaitExit()).isEqualTo(128 + 15);
    assertThat(up.lines()).contains("All members stopped; their data is kept.");
    assertThat(members).noneMatch(ProcessHandle::isAlive);
  }

  @Test
  @Tag("extended")
  void withTlsItPrintsWhatClientsNeed() throws IOException, InterruptedException {
    External.needsEtcdctl();
    try (var up = KeelsonProcess.start(scratch, "up", "--tls", "--port-base=" + base)) {
      up.awaitLine("Ctrl-C stops all members.");
      String variables =
          up.lines().stream()
              .filter(line -> line.startsWith("  export "))
              .collect(Collectors.joining("\n"));
      String put = "\nexec etcdctl --dial-timeout=60s --command-timeout=60s put greeting hello";
      var shell = List.of("sh", "-c", variables + put);
      try (var etcdctl = KeelsonProcess.start(scratch, Map.of("ETCDCTL_API", "3"), shell)) {
        assertThat(etcdctl.awaitExit()).as(etcdctl.logTail()).isZero();
        assertThat(etcdctl.lines()).contains("OK");
      }
      assertConsoleReads(variables, Pasted.offered(String.join("\n", up.lines()), "ui"));
      stop(up);
    }
  }

  /** {@link Pasted} cannot run a command that lasts until it is stopped. */
  private void assertConsoleReads(String exports, String line)
      throws IOException, InterruptedException {
    var variables = new HashMap<>(Map.of("ETCDCTL_DIAL_TIMEOUT", "60s"));
    Pasted.typing(scratch, Map.of())
        .succeed(exports + "\nenv")
        .lines()
        .map(entry -> entry.split("=", 2))
        .forEach(entry -> variables.put(entry[0], entry[1]));
    var ui = RunningCommand.start(variables, line.substring("keelson ".length()).split(" "));
    try (var http = HttpClient.newHttpClient()) {
      ui.awaitText("Ctrl-C");
      var page = URI.create(ui.said().replaceFirst("(?s).*Console: (\\S+).*", "$1"));
      var range =
          HttpRequest.newBuilder(page.resolve("/v3/kv/range"))
              .header("Keelson-Ui-Token", page.getQuery().substring("token=".length()))
              .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"Z3JlZXRpbmc=\"}"));
      assertThat(http.send(range.build(), HttpResponse.BodyHandlers.ofString()).body())
          .contains("\"value\":\"aGVsbG8=\"");
    } finally {
      var _ = ui.stop();
    }
  }

  @Test
  @Tag("extended")
  void aKilledMemberIsReportedAndComesBack() throws IOException, InterruptedException {
    External.needsEtcdctl();
    try (var up = KeelsonProcess.start(scratch, "up", "--port-base=" + base)) {
      up.awaitLine("Ctrl-C stops all members.");
      up.children().getFirst().destroyForcibly();

      up.awaitLine(" is down: killed (signal 9); restarting in 1 s");
      up.awaitLine(" has restarted");
      assertPrints("OK\n", "put", "greeting", "again");
      stop(up);
    }
  }

  @Test
  void onlyTheConsoleAndListedWebPagesCanWrite() throws IOException, InterruptedException {
    try (var up =
            KeelsonProcess.start(
                scratch, "up", "--members=1", "--cors=https://app.example", "--port-base=" + base);
        var http = HttpClient.newHttpClient()) {
      up.awaitLine("Ctrl-C stops all members.");

      assertThat(putFromPage(http, "https://other.example")).isEqualTo(403);
      assertThat(putFromPage(http, "https://app.example")).isEqualTo(200);
      assertThat(putFromPage(http, "http://localhost:5173")).isEqualTo(403);
      assertThat(putFromPage(http, "http://127.0.0.1:" + base)).isEqualTo(200);
      assertThat(up.lines()).contains("Console: http://127.0.0.1:" + base + "/ui/");
      up.terminate();
      assertThat(up.awaitExit()).isEqualTo(128 + 15);
    }
  }

  private int putFromPage(HttpClient http, String origin) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + base + "/v3/kv/put"))
            .header("Origin", origin)
            .header("Content-Type", "text/plain")
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"));
    return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void aMemberLeftDownStaysDown() throws IOException, InterruptedException {
    try (var up =
        KeelsonProcess.start(scratch, "up", "--members=1", "--no-restart", "--port-base=" + base)) {
      up.awaitLine("Ctrl-C stops all members.");
      up.children().getFirst().destroyForcibly();

      up.awaitLine("m1 is down: killed (signal 9)");
      assertThat(up.lines()).noneMatch(line -> line.contains("restarting"));
      up.terminate();
      assertThat(up.awaitExit()).isEqualTo(128 + 15);
    }
  }

  @Test
  @Tag("extended")
  void noMemberOutlivesAConsoleThatWasKilled() throws IOException {
    try (var up = KeelsonProcess.start(scratch, "up", "--port-base=" + base)) {
      up.awaitLine("Ctrl-C stops all members.");
      List<ProcessHandle> members = up.children();
      up.kill();

      Awaitility.await()
          .atMost(KeelsonProcess.PATIENCE)
          .until(() -> members.stream().noneMatch(ProcessHandle::isAlive));
    }
  }

  @Test
  void aBusyPortIsOneLineAndLeavesNothingBehind() throws IOException, InterruptedException {
    try (var taken = new ServerSocket(base + 30_000, 1, InetAddress.ofLiteral("127.0.0.1"));
        var up = KeelsonProcess.start(scratch, "up", "--port-base=" + base)) {
      assertThat(up.awaitExit()).isEqualTo(ExitCode.FAILED);
      assertThat(up.lines())
          .containsExactly(
              ("keelson up: port %d is in use; stop the process that is listening"
                      + " or choose another --port-base")
                  .formatted(taken.getLocalPort()));
    }
    assertThat(scratch).isEmptyDirectory();
  }

  @Test
  void aSecondConsoleOnTheSameDirectoryIsRefused() throws IOException, InterruptedException {
    try (var first = KeelsonProcess.start(scratch, "up", "--members=1", "--port-base=" + base)) {
      first.awaitLine("Ctrl-C stops all members.");
      try (var second = KeelsonProcess.start(scratch, "up")) {
        assertThat(second.awaitExit()).isEqualTo(ExitCode.FAILED);
        assertThat(second.lines())
            .singleElement()
            .asString()
            .endsWith("keelson-data: another keelson up is running there");
      }
      assertThat(first.children()).hasSize(1);
    }
  }

  @Test
  void aMemberWithADamagedLogIsOneLineAndNoMemberIsLeft() throws IOException, InterruptedException {
    try (var up = KeelsonProcess.start(scratch, "up", "--members=1", "--port-base=" + base)) {
      up.awaitLine("Ctrl-C stops all members.");
      up.terminate();
      assertThat(up.awaitExit()).isEqualTo(128 + 15);
    }
    Path identity = scratch.resolve("keelson-data/m1/data/member/MEMBER");
    Files.writeString(identity, "something else");
    try (var up = KeelsonProcess.start(scratch, "up")) {
      assertThat(up.awaitExit()).isEqualTo(ExitCode.FAILED);
      assertThat(up.lines())
          .filteredOn(line -> !line.contains("  still waiting for "))
          .singleElement()
          .asString()
          .startsWith("keelson up: m1 did not start: ")
          .contains("member.log");
      assertThat(up.children()).isEmpty();
    }
    assertThat(identity).hasContent("something else");
  }

  @Test
  void withoutItsDirectoryTheClusterEndsWithOneLine() throws IOException, InterruptedException {
    try (var up = KeelsonProcess.start(scratch, "up", "--members=1", "--port-base=" + base)) {
      up.awaitLine("Ctrl-C stops all members.");
      Files.delete(scratch.resolve("keelson-data/m1/log/member.log"));
      Files.move(scratch.resolve("keelson-data"), scratch.resolve("elsewhere"));

      assertThat(up.awaitExit()).isEqualTo(ExitCode.FAILED);
      assertThat(up.lines())
          .filteredOn(line -> line.contains("failed to rotate") || line.contains("keelson-data: "))
          .singleElement()
          .asString()
          .endsWith(
              "keelson-data: was deleted or moved while the cluster was running; stopping all"
                  + " members");
      assertThat(up.children()).isEmpty();
    }
  }

  private void assertPrints(String expected, String... arguments) {
    var endpoints =
        IntStream.of(0, 20_000, 30_000).mapToObj(above -> "127.0.0.1:" + (base + above)).toList();
    var command =
        Stream.concat(
            Stream.of("--command-timeout=30s", "--dial-timeout=30s"), Stream.of(arguments));
    var etcdctl = new Etcdctl(endpoints);
    String[] words = command.toArray(String[]::new);
    // Refused during an election, which a busy machine or a killed member may cause.
    Etcdctl.Result result =
        Awaitility.await()
            .atMost(KeelsonProcess.PATIENCE)
            .until(() -> etcdctl.run(words), tried -> tried.exitCode() == 0);
    assertThat(result.out()).as("%s: %s", List.of(arguments), result.err()).isEqualTo(expected);
  }
}
