package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.keelson.member.testing.ClusterLayout;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a process reaches a bucket. All servers are stand-ins on loopback. */
@Tag("full")
@Tag("safety")
class BucketAccessTest {
  private static final String PLACE = "s3://backups/of/this-test";

  private final Program.Keelson program;
  private final Path home;
  private final Map<String, String> variables = new HashMap<>();

  BucketAccessTest(@TempDir Path home) {
    Assumptions.assumeFalse(Programs.isEtcd(), "the commands are ours");
    this.program = (Program.Keelson) Programs.underTest();
    this.home = home;
    variables.put("HOME", home.toString());
    variables.put("AWS_CONFIG_FILE", home.resolve("config").toString());
    variables.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    variables.put("AWS_MAX_ATTEMPTS", "1");
    variables.put("no_proxy", "127.0.0.1");
  }

  private void useKeys() {
    variables.put("AWS_ACCESS_KEY_ID", "made-up");
    variables.put("AWS_SECRET_ACCESS_KEY", "made-up");
  }

  private static ServerSocket listen() throws IOException {
    var socket = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(Math.toIntExact(TestProcess.PATIENCE.toMillis()));
    return socket;
  }

  private TestProcess status() {
    var command = new ArrayList<>(program.java());
    command.addAll(List.of("snapshot", "status", PLACE));
    return new TestProcess(command, variables, home.resolve("status.log"));
  }

  @Test
  void aSilentBucketDelaysNeitherServingNorShutdown() throws IOException {
    try (var silent = listen();
        var layout = ClusterLayout.of(1, List.of("--backup-dir=" + PLACE))) {
      useKeys();
      variables.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + silent.getLocalPort());
      var spec = layout.members().getFirst();
      try (var member = new MemberProcess(program, spec, variables, home.resolve("member.log"))) {
        member.start();
        member.awaitServing();
        // The search for earlier backups, then the backup thread.
        try (var _ = silent.accept();
            var _ = silent.accept()) {
          member.stop();
        }

        assertThat(member.awaitExit()).as("stopped by SIGTERM").isEqualTo(143);
        assertThat(member.logText()).contains("stopping without waiting for the backup location");
      }
    }
  }

  @Test
  void httpsIsTunnelledThroughAProxyWithAPassword() throws IOException {
    try (var proxy = listen()) {
      useKeys();
      variables.put("AWS_ENDPOINT_URL", "https://localhost:1");
      variables.put("https_proxy", "user:p%40ss@127.0.0.1:" + proxy.getLocalPort());
      try (var command = status()) {
        command.start();

        assertThat(respond(proxy, "407 Login\r\nProxy-Authenticate: Basic realm=\"test\""))
            .contains("CONNECT localhost:1 HTTP/1.1");
        assertThat(respond(proxy, "403 Forbidden"))
            .anyMatch(line -> line.equalsIgnoreCase("Proxy-Authorization: Basic dXNlcjpwQHNz"));
      }
    }
  }

  /** Returns the head of the request. */
  private static List<String> respond(ServerSocket server, String status) throws IOException {
    try (var socket = server.accept()) {
      var in = new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8);
      var head = new BufferedReader(in).lines().takeWhile(line -> !line.isEmpty()).toList();
      String response = "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
      socket.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
      return head;
    }
  }

  @Test
  void aSingleSignOnProfileProvidesCredentials() throws IOException, NoSuchAlgorithmException {
    var signatures = new CopyOnWriteArrayList<String>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        call -> {
          try (call) {
            signatures.add(String.valueOf(call.getRequestHeaders().getFirst("Authorization")));
            String body =
                call.getRequestURI().getPath().equals("/federation/credentials")
                    ? """
                    {"roleCredentials": {"accessKeyId": "from-sso", "secretAccessKey": "made-up",
                      "sessionToken": "made-up", "expiration": 32503680000000}}\
                    """
                    : "<ListBucketResult/>";
            call.sendResponseHeaders(200, body.length());
            call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    try {
      variables.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + server.getAddress().getPort());
      logIn();
      try (var command = status()) {
        command.start();
        var _ = command.awaitExit();

        assertThat(signatures).as(command.logTail()).anyMatch(line -> line.contains("from-sso/"));
      }
    } finally {
      server.stop(0);
    }
  }

  /** Writes what {@code aws sso login} leaves behind. */
  private void logIn() throws IOException, NoSuchAlgorithmException {
    var _ =
        Files.writeString(
            home.resolve("config"),
            """
            [default]
            sso_session = company
            sso_account_id = 111111111111
            sso_role_name = backups
            [sso-session company]
            sso_region = eu-central-1
            sso_start_url = http://127.0.0.1/start
            """);
    byte[] hash =
        MessageDigest.getInstance("SHA-1").digest("company".getBytes(StandardCharsets.UTF_8));
    var cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
    var _ =
        Files.writeString(
            cache.resolve(HexFormat.of().formatHex(hash) + ".json"),
            "{\"accessToken\": \"made-up\", \"expiresAt\": \"2999-01-01T00:00:00Z\"}");
  }
}
