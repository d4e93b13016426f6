package dev.keelson.server.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.config.HttpPolicy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code --cors=loopback}, everything that a browser sends for a foreign page is refused. */
@Tag("GW13")
@Timeout(120)
class ForeignOriginTest {
  private static final String PUT = "{\"key\":\"YQ==\",\"value\":\"Yg==\"}";
  private static final String LOCAL = "127.0.0.1";
  private static final List<String> CONTENT_TYPES =
      List.of("text/plain", "application/x-www-form-urlencoded", "multipart/form-data");

  private static TestPort port;

  @BeforeAll
  static void start() {
    var origins = Set.of(HttpPolicy.LOOPBACK, "https://app.example");
    port = TestPort.start(new HttpPolicy(origins, Set.of(HttpPolicy.ANY)));
  }

  @AfterAll
  static void stop() {
    port.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://other.example",
        "null",
        "",
        "loopback",
        "file://",
        "http://localhost.example.com",
        "http://127.0.0.1.example.com",
        "http://notlocalhost",
        "http://localhost@example.com",
        "http://localhost:80.example.com",
        "http://0.0.0.0:8080",
        "http://192.168.1.2",
        "http://app.example",
        "https://app.example:8443",
        "https://app.example.other.example"
      })
  void aForeignPageCannotWrite(String origin) throws IOException {
    long before = port.store.revision();
    String header = "Origin: " + origin + "\r\n";

    for (var type : CONTENT_TYPES) {
      assertThat(put(LOCAL, header + "Content-Type: " + type + "\r\n"))
          .startsWith("HTTP/1.1 403 ")
          .doesNotContainIgnoringCase("Access-Control-Allow");
    }
    assertThat(request("OPTIONS", LOCAL, header, "")).startsWith("HTTP/1.1 403 ");
    assertThat(openWebSocket(header)).startsWith("HTTP/1.1 403 ");
    assertThat(port.store.revision()).isEqualTo(before);
  }

  @Test
  void aPageWhoseOwnNameResolvesToTheMemberCannotWrite() throws IOException {
    String host = "rebound.example:" + port.address().getPort();

    assertThat(put(host, "Origin: http://" + host + "\r\n")).startsWith("HTTP/1.1 403 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://localhost",
        "https://localhost:5173",
        "http://127.0.0.1:3000",
        "http://127.1.2.3",
        "http://[::1]:8080",
        "https://app.example"
      })
  void loopbackAndListedPagesWriteAndRead(String origin) throws IOException {
    String header = "Origin: " + origin + "\r\n";

    assertThat(put(LOCAL, header))
        .startsWith("HTTP/1.1 200 ")
        .containsIgnoringCase("Access-Control-Allow-Origin: " + origin + "\n");
    assertThat(openWebSocket(header)).startsWith("HTTP/1.1 101 ");
  }

  @Test
  void aClientWithoutAnOriginWritesUnderAnyHostName() throws IOException {
    assertThat(put("host.docker.internal", "")).startsWith("HTTP/1.1 200 ");
    assertThat(openWebSocket("")).startsWith("HTTP/1.1 101 ");
  }

  private static String put(String host, String headers) throws IOException {
    return request("POST", host, headers + "Content-Length: " + PUT.length() + "\r\n", PUT);
  }

  private static String openWebSocket(String headers) throws IOException {
    String upgrade =
        """
        Connection: Upgrade\r
        Upgrade: websocket\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
        """;
    return request("GET", LOCAL, headers + upgrade, "");
  }

  /** Returns the status line and headers of the response. */
  private static String request(String method, String host, String headers, String body)
      throws IOException {
    try (var socket = new Socket(port.address().getAddress(), port.address().getPort())) {
      socket.setSoTimeout(60_000);
      String head = method + " /v3/kv/put HTTP/1.1\r\nHost: " + host + "\r\n" + headers;
      socket.getOutputStream().write((head + "\r\n" + body).getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
          .lines()
          .takeWhile(line -> !line.isEmpty())
          .collect(Collectors.joining("\n", "", "\n"));
    }
  }
}
