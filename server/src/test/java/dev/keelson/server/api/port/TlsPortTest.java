package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.port.ListenAddress.Serves;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The client port behind TLS, with clients that must have a certificate. */
@Timeout(180)
@Tag("full")
class TlsPortTest {
  private static final int LONG_VALUE = 1_000_000;

  @TempDir Path directory;
  private TestCertificates certificates;
  private TlsContexts contexts;
  private TestPort port;
  private SSLContext known;

  @BeforeEach
  void start() throws TlsException {
    certificates = new TestCertificates(directory);
    contexts = TlsContexts.open(certificates.listener(false), PortSecurity.PROTOCOLS);
    port = start(10_000);
    known = certificates.http(Optional.of(certificates.client("known")));
  }

  private TestPort start(long patienceMillis) {
    return TestPort.start(
        List.of(TestPort.listener(true, Serves.EVERYTHING)),
        Optional.of(PortSecurity.of(contexts, false)),
        patienceMillis,
        TestAccess.dependencies());
  }

  @AfterEach
  void close() {
    port.close();
  }

  @Test
  @Tag("MEM-bound")
  void unfinishedHandshakeIsChargedUntilItsConnectionCloses() throws Exception {
    var budget = port.measures.budget().orElseThrow();
    try (var socket = new Socket(port.address().getAddress(), port.address().getPort())) {
      socket.getOutputStream().write(new byte[] {22, 3, 1, 0x3f, 0}); // a record of 16,128 bytes
      socket.getOutputStream().write(new byte[16_000]);
      await().atMost(Duration.ofMinutes(1)).until(() -> budget.usedBytes() > 32_000);
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> budget.usedBytes() == 0);
  }

  @ParameterizedTest
  @EnumSource(HttpClient.Version.class)
  @Tag("TL2")
  void httpOfEitherVersionAndGrpcShareThePort(HttpClient.Version version) throws Exception {
    var value = Base64.getEncoder().encodeToString(new byte[LONG_VALUE]);
    try (var http = HttpClient.newBuilder().version(version).sslContext(known).build()) {
      var health = http.send(request("/health").build(), BodyHandlers.ofString());
      assertThat(health.version()).isEqualTo(version);
      assertThat(health.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");

      var put = post(http, "/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"" + value + "\"}");
      assertThat(put.statusCode()).as(put.body()).isEqualTo(200);
      assertThat(post(http, "/v3/kv/range", "{\"key\":\"Zm9v\"}").body()).contains(value);
      assertThat(post(http, "/health", "x").statusCode()).isEqualTo(405);
      assertThat(post(http, "/nowhere", "x").statusCode()).isEqualTo(404);
    }
    var grpc = port.channel(certificates.grpc(certificates.client("known")));
    assertThat(read(grpc, "foo").size()).isEqualTo(LONG_VALUE);
  }

  @Test
  void aClientWithoutApplicationProtocolsIsUnderstoodByItsFirstBytes() throws Exception {
    var address = port.address();
    try (var socket =
        known.getSocketFactory().createSocket(address.getAddress(), address.getPort())) {
      socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));

      assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII)).contains("3.7.1");
    }
  }

  @Test
  void aClientWithoutTlsIsToldToUseIt() throws Exception {
    try (var socket = connect(port)) {
      socket.getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes(US_ASCII));

      assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
          .startsWith("HTTP/1.0 400")
          .contains("use https://");
    }
  }

  @Test
  @Tag("TL10")
  void aHandshakeThatIsNeverFinishedEndsByItsDeadline() throws Exception {
    try (var impatient = start(100);
        var socket = connect(impatient)) {
      // The first bytes of a record that announces more.
      socket.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});

      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  @Tag("MEM-bound")
  void oneHandshakeTooManyEndsTheOldest() {
    var handshakes = new TlsHandshakes(PortSecurity.of(contexts, false), 10_000, new SystemClock());
    var channels =
        Stream.generate(
                () -> new EmbeddedChannel(handshakes.before(new ChannelInboundHandlerAdapter())))
            .limit(TlsHandshakes.MAX_UNFINISHED + 1)
            .toList();
    try {
      assertThat(channels.stream().filter(channel -> !channel.isOpen()))
          .containsExactly(channels.getFirst());
    } finally {
      channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }
  }

  @Test
  void aClientWithoutCertificateIsRefused() {
    var stranger = certificates.http(Optional.empty());

    assertThatThrownBy(() -> health(stranger)).isInstanceOf(IOException.class);
  }

  /** Not even by going on with what was agreed on before: that asks for no certificate. */
  @Test
  void aRevokedCertificateIsRefusedForGrpcAsForHttp() throws Exception {
    var certificate = certificates.client("revoked");
    var grpc = certificates.grpc(certificate);
    var http = certificates.http(Optional.of(certificate));
    assertThat(read(port.channel(grpc), "foo").isEmpty()).isTrue();
    assertThat(health(http).statusCode()).isEqualTo(200);

    certificates.revoke(certificate);
    contexts.refresh();

    assertThatThrownBy(() -> read(port.channel(grpc), "foo"))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    assertThatThrownBy(() -> health(http)).isInstanceOf(IOException.class);
    assertThat(health(known).statusCode()).isEqualTo(200);
  }

  @Test
  void healthTellsOfABrokenFileAndStaysWell() throws Exception {
    Files.writeString(certificates.member().key(), "no key");
    contexts.refresh();

    var health = health(known);

    assertThat(health.statusCode()).isEqualTo(200);
    assertThat(health.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"CERTIFICATE PROBLEM\"}");
  }

  /** A probe over HTTP/2 must not wait with the gRPC clients: its member would be restarted. */
  @Test
  void aMemberThatHasNotJoinedAnswersProbesOverHttp2() throws Exception {
    port.joined = false;
    try (var http = HttpClient.newBuilder().sslContext(known).build()) {
      var live = http.send(request("/livez").build(), BodyHandlers.ofString());
      assertThat(live.version()).isEqualTo(HttpClient.Version.HTTP_2);
      assertThat(live.statusCode()).isEqualTo(200);
      assertThat(post(http, "/v3/kv/range", "{\"key\":\"Zm9v\"}").statusCode()).isEqualTo(503);
    }
  }

  private HttpResponse<String> health(SSLContext tls) throws Exception {
    try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
      return http.send(request("/health").build(), BodyHandlers.ofString());
    }
  }

  private HttpResponse<String> post(HttpClient http, String path, String body) throws Exception {
    return http.send(
        request(path).POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(
        URI.create("https://127.0.0.1:" + port.address().getPort() + path));
  }

  private static Socket connect(TestPort to) throws IOException {
    var socket = new Socket(to.address().getAddress(), to.address().getPort());
    socket.setSoTimeout(60_000);
    return socket;
  }

  private static ByteString read(Channel channel, String key) {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return KVGrpc.newBlockingStub(channel).range(request).getKvsList().stream()
        .findFirst()
        .map(found -> found.getValue())
        .orElse(ByteString.EMPTY);
  }
}
