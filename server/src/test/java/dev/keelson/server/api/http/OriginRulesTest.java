package dev.keelson.server.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.config.HttpPolicy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which web pages may use etcd's calls and Keelson's calls, for each kind of {@code --cors}. */
@Tag("GW13")
@Timeout(120)
class OriginRulesTest {
  private static final String ETCD_CALL = "/v3/kv/range";
  private static final String KEELSON_CALL = "/v3/keelson/inspect/rights";
  private static final String UPGRADE =
      """
      Connection: Upgrade\r
      Upgrade: websocket\r
      Sec-WebSocket-Version: 13\r
      Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
      """;

  private static final Map<String, TestPort> PORTS = new HashMap<>();

  @AfterAll
  static void stop() {
    PORTS.values().forEach(TestPort::close);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # --cors       | Host           | Origin                | etcd's | Keelson's
          *              | 127.0.0.1:2379 | http://127.0.0.1:2379 | true   | true
          *              | 127.0.0.1:2379 | http://127.0.0.1:3000 | true   | false
          *              | 127.0.0.1:2379 | https://b.example     | true   | false
          *              | 127.0.0.1:2379 | null                  | true   | false
          *              | b.example:2379 | http://b.example:2379 | true   | false
          *              | b.example:2379 |                       | true   | true
          http://a.example | localhost:2379 | http://localhost:2379 | true | true
          http://a.example | localhost:2379 | http://a.example    | true   | false
          http://a.example | localhost:2379 | http://b.example    | false  | false
          http://a.example | b.example:2379 | http://b.example:2379 | true | false
          none           | localhost:2379 | http://localhost:2379 | true   | true
          none           | [::1]:2379     | http://[::1]:2379     | true   | true
          none           | localhost:2379 | http://localhost:3000 | false  | false
          none           | localhost:2379 | none                  | false  | false
          none           | b.example:2379 | http://b.example:2379 | false  | false
          none           | b.example:2379 |                       | true   | true
          """)
  void requestsAndWebSocketsFollowTheSameRules(
      String cors, String host, String origin, boolean etcd, boolean keelson) throws IOException {
    String headers =
        "Host: " + host + "\r\n" + (origin == null ? "" : "Origin: " + origin + "\r\n");

    for (String prefix : Set.of("/v3/", "/v3beta/")) {
      assertAllowed(cors, ETCD_CALL.replace("/v3/", prefix), headers, etcd);
      assertAllowed(cors, KEELSON_CALL.replace("/v3/", prefix), headers, keelson);
    }
    assertAllowed(cors, KEELSON_CALL.replace("keelson", "%6beelson"), headers, keelson);
  }

  @Test
  void ownPageBehindAProxyIsRecognizedByTheBrowsersHeader() throws IOException {
    String headers = "Origin: https://proxy.example\r\nSec-Fetch-Site: ";

    assertAllowed("none", KEELSON_CALL, "Host: 10.0.0.1\r\n" + headers + "same-origin\r\n", true);
    assertAllowed("none", KEELSON_CALL, "Host: 10.0.0.1\r\n" + headers + "same-site\r\n", false);
    assertAllowed("none", KEELSON_CALL, "Host: b.example\r\n" + headers + "same-origin\r\n", false);
  }

  @Test
  void consoleAndKeelsonCallsHaveNoCorsHeaders() throws IOException {
    assertThat(request("*", "GET /ui", "Host: localhost\r\n"))
        .startsWith("HTTP/1.1 302 ")
        .doesNotContainIgnoringCase("Access-Control");
    assertThat(request("*", "POST " + KEELSON_CALL, "Host: localhost\r\n"))
        .doesNotContainIgnoringCase("Access-Control");
  }

  private static void assertAllowed(String cors, String path, String headers, boolean allowed)
      throws IOException {
    assertThat(request(cors, "POST " + path, headers).startsWith("HTTP/1.1 403 "))
        .as("POST %s is refused", path)
        .isEqualTo(!allowed);
    assertThat(request(cors, "GET " + path, headers + UPGRADE))
        .startsWith(allowed ? "HTTP/1.1 101 " : "HTTP/1.1 403 ");
  }

  /** Returns the status line and headers of the response. */
  private static String request(String cors, String target, String headers) throws IOException {
    var port =
        PORTS.computeIfAbsent(
            cors, _ -> TestPort.start(new HttpPolicy(Set.of(cors), Set.of(HttpPolicy.ANY))));
    try (var socket = new Socket(port.address().getAddress(), port.address().getPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write((target + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
          .lines()
          .takeWhile(line -> !line.isEmpty())
          .collect(Collectors.joining("\n"));
    }
  }
}
