package dev.keelson.cli.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.cli.ctl.TestMember;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code keelson ui} in front of a member that requires client certificates. */
@Tag("full")
@Timeout(300)
class UiCommandTest {
  private static final String PUT = "{\"key\":\"YQ==\",\"value\":\"Yg==\"}";

  private static EmbeddedCluster cluster;
  private static Map<String, String> environment;
  private static Ui ui;

  /** A running command, and the address that it has printed. */
  private record Ui(RunningCommand command, URI address) {
    static Ui start(Map<String, String> environment, String... flags) {
      var command =
          RunningCommand.start(
              environment, Stream.concat(Stream.of("ui"), Stream.of(flags)).toArray(String[]::new));
      command.awaitText("Ctrl-C");
      String line =
          command
              .said()
              .lines()
              .filter(one -> one.startsWith("Console: "))
              .findFirst()
              .orElseThrow();
      return new Ui(command, URI.create(line.substring("Console: ".length())));
    }

    String token() {
      return address.getQuery().substring("token=".length());
    }

    /** As the console sends it. */
    String call(String path, String body) throws IOException {
      String host = address.getAuthority();
      return send(
          """
          POST /v3/%s HTTP/1.1\r
          Host: %s\r
          Origin: http://%s\r
          Keelson-Ui-Token: %s\r
          Content-Length: %s\r
          \r
          %s\
          """
              .formatted(path, host, host, token(), body.length(), body));
    }

    String send(String request) throws IOException {
      try (var socket = new Socket(address.getHost(), address.getPort())) {
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
      }
    }
  }

  @BeforeAll
  static void start() {
    cluster =
        EmbeddedCluster.builder()
            .tls()
            .flag("election-timeout", "20000")
            .flag("bcrypt-cost", "4")
            .start();
    environment = new TestMember(cluster, "").environment();
    ui = Ui.start(environment);
  }

  @AfterAll
  static void stop() throws InterruptedException {
    assertThat(ui.command.stop().exitCode()).isZero();
    cluster.close();
  }

  @Test
  void filesNeedNoToken() throws IOException {
    assertThat(ui.send("GET /ui/?token=x HTTP/1.1\r\nHost: localhost:8000\r\n\r\n"))
        .startsWith("HTTP/1.1 200 ")
        .contains("frame-ancestors 'none'", "<html");
  }

  @Test
  @Tag("safety")
  void readOnlyModeForwardsOnlyReads() throws Exception {
    var readOnly = Ui.start(environment, "--read-only");
    try {
      for (String path :
          List.of(
              "kv/put",
              "kv/txn",
              "kv/deleterange",
              "lease/revoke",
              "keelson/quota/set",
              "auth/enable",
              "kv/range/",
              "maintenance/snapshot")) {
        assertThat(readOnly.call(path, PUT)).startsWith("HTTP/1.1 403 ").contains("--read-only");
      }
      assertThat(readOnly.call("kv/range", "{\"key\":\"YQ==\"}"))
          .startsWith("HTTP/1.1 200 ")
          .contains("Keelson-Ui-Read-Only: true");
    } finally {
      var _ = readOnly.command.stop();
    }
  }

  @Test
  void certificateOfTheCommandNamesTheUser() throws IOException {
    for (String line :
        new String[] {"user add root:r", "user grant-role root root", "auth enable"}) {
      assertThat(Run.of(line, environment).exitCode()).isZero();
    }
    try {
      assertThat(ui.call("keelson/inspect/rights", "{}"))
          .startsWith("HTTP/1.1 200 ")
          .contains("\"by_certificate\":true");
      assertThat(commandFlags(ui.call("keelson/inspect/rights", "{}")))
          .containsExactly(
              "--endpoints=" + environment.get("ETCDCTL_ENDPOINTS"),
              "--cacert=" + environment.get("ETCDCTL_CACERT"),
              "--cert=" + environment.get("ETCDCTL_CERT"),
              "--key=" + environment.get("ETCDCTL_KEY"));
      assertThat(
              ui.send(
                  "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nAuthorization: expired.1\r\n"
                      + ("Content-Length: " + PUT.length() + "\r\n")
                      + ("Keelson-Ui-Token: " + ui.token() + "\r\n\r\n" + PUT)))
          .startsWith("HTTP/1.1 401 ")
          .contains("invalid auth token");
    } finally {
      assertThat(Run.of("auth disable --user=root:r", environment).exitCode()).isZero();
    }
  }

  private static String[] commandFlags(String response) {
    String encoded = response.replaceFirst("(?s).*Keelson-Ui-Flags: (\\S+).*", "$1");
    return new String(Base64.getDecoder().decode(encoded), UTF_8).split("\0", -1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          403 | Host: localhost:1
          403 | Host: localhost:1; Keelson-Ui-Token: 0123
          403 | Host: localhost:1; Keelson-Ui-Token: TOKEN; Origin: http://localhost:2
          403 | Host: localhost:1; Keelson-Ui-Token: TOKEN; Origin: null
          421 | Host: other.example:1; Keelson-Ui-Token: TOKEN; Origin: http://other.example:1
          421 | Host: localhost.other.example; Keelson-Ui-Token: TOKEN
          421 | Keelson-Ui-Token: TOKEN
          400 | Host: localhost:1; Keelson-Ui-Token: TOKEN; Transfer-Encoding: chunked
          400 | Host: localhost:1; Keelson-Ui-Token: TOKEN; Content-Length: 2
          400 | Host: localhost:1; no colon
          """)
  void refusedRequestsNeverReachTheCluster(int status, String headers) throws IOException {
    String lines = headers.replace("TOKEN", ui.token()).replace("; ", "\r\n");
    String body = "{\"key\":\"cmVmdXNlZA==\"}";

    assertThat(
            ui.send(
                "POST /v3/kv/put HTTP/1.1\r\nContent-Length: "
                    + body.length()
                    + "\r\n"
                    + lines
                    + "\r\n\r\n"
                    + body))
        .startsWith("HTTP/1.1 " + status + " ");
    assertThat(Run.of("get refused", environment).said()).isEmpty();
  }

  @Test
  void webSocketNeedsTheTokenAndCarriesAWatch() throws IOException {
    String upgrade = " HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\n\r\n";
    assertThat(ui.send("GET /v3/watch" + upgrade)).startsWith("HTTP/1.1 403 ");
    var messages = new CopyOnWriteArrayList<String>();
    var listener =
        new WebSocket.Listener() {
          @Override
          public @Nullable CompletionStage<?> onText(
              WebSocket socket, CharSequence text, boolean last) {
            messages.add(text.toString());
            socket.request(1);
            return null;
          }
        };
    try (var http = HttpClient.newHttpClient()) {
      var uri = URI.create("ws://" + ui.address.getAuthority() + "/v3/watch?token=" + ui.token());
      var socket = http.newWebSocketBuilder().buildAsync(uri, listener).join();
      socket.sendText("{\"create_request\":{\"key\":\"YQ==\",\"start_revision\":1}}", true).join();
      assertThat(ui.call("kv/put", PUT)).startsWith("HTTP/1.1 200 ");

      await().atMost(Duration.ofMinutes(2)).until(() -> String.join("", messages).contains("Yg=="));
      socket.abort();
    }
  }

  @Test
  void readsMoveToAnotherMemberButAWriteThatWasSentIsNotRepeated() throws Exception {
    try (var member = EmbeddedCluster.builder().flag("election-timeout", "20000").start();
        var failing = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String members =
          Run.of("member list -w fields", new TestMember(member, "").environment()).said();
      String clusterId = members.replaceFirst("(?s).*\"ClusterID\" : (\\d+).*", "$1");
      Thread.startVirtualThread(() -> dropEveryRequest(failing, clusterId));
      var both = new HashMap<>(new TestMember(member, "").environment());
      both.put(
          "ETCDCTL_ENDPOINTS", "127.0.0.1:" + failing.getLocalPort() + "," + member.endpoint(0));
      var writer = Ui.start(both);
      var reader = Ui.start(both);
      try {
        assertThat(writer.call("kv/put", PUT))
            .startsWith("HTTP/1.1 502 ")
            .contains("may or may not");
        assertThat(reader.call("kv/range", "{\"key\":\"YQ==\"}"))
            .startsWith("HTTP/1.1 200 ")
            .doesNotContain("Yg==");
        assertThat(writer.call("kv/put", PUT)).startsWith("HTTP/1.1 200 ");
        assertThat(reader.command.said()).contains("Now forwarding to " + member.endpoint(0));
      } finally {
        var _ = writer.command.stop();
        var _ = reader.command.stop();
      }
    }
  }

  private static void dropEveryRequest(ServerSocket server, String clusterId) {
    for (int i = 0; i < 1_000 && !server.isClosed(); i++) {
      try (var connection = server.accept()) {
        var in = connection.getInputStream();
        if (in.read() == 'P' && in.read() == 'O') { // the check of the cluster ID, and not HTTP/2
          String _ = Request.head(in);
          in.skipNBytes("{}".length());
          String body = "{\"header\":{\"cluster_id\":\"" + clusterId + "\"}}";
          String rights = "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
          connection.getOutputStream().write(rights.getBytes(UTF_8));
          int _ = in.read();
        }
      } catch (IOException e) {
        // The test is over, or the client has given up.
      }
    }
  }

  @Test
  void portInUseIsReported() {
    var run = Run.of("ui --port=" + ui.address.getPort(), environment);

    assertThat(run.exitCode()).isNotZero();
    assertThat(run.said()).contains("failed to listen on 127.0.0.1:" + ui.address.getPort());
  }
}
