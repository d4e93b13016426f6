package dev.keelson.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The notation of endpoints, and their changes. */
@Tag("full")
class EndpointPoolTest {
  @Test
  void endpointsAreAskedForAgainThoughOneWasMalformed() {
    var asked = new AtomicInteger();
    EndpointSource source =
        () ->
            asked.incrementAndGet() == 2
                ? List.of("127.0.0.1:1", "no port")
                : List.of("127.0.0.1:2");
    KeelsonClient client =
        KeelsonClient.builder().endpoints(source).endpointRefresh(ofMillis(1)).build();
    try {
      await().atMost(ofSeconds(60)).until(() -> asked.get() > 3);
    } finally {
      client.close();
    }
  }

  @Test
  void anEndpointMayBeAnAddressOfIpVersion6() {
    try (var client = KeelsonClient.connect("http://[::1]:1")) {
      await()
          .atMost(ofSeconds(60))
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> client.kv().within(ofMillis(500)).get("a"))
                      .isInstanceOf(UnavailableException.class)
                      .hasMessageContaining("0:0:0:0:0:0:0:1"));
    }
  }

  @Test
  void aMalformedEndpointIsReportedWithTheRemedy() {
    for (String wrong : List.of("127.0.0.1:1,127.0.0.1:2", " 127.0.0.1:1")) {
      assertThatThrownBy(() -> KeelsonClient.connect(wrong).close())
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("invalid endpoint '" + wrong + "'", "separate argument");
    }
    assertThatThrownBy(() -> KeelsonClient.connect("https://127.0.0.1:1").close())
        .hasMessageContainingAll("https://127.0.0.1:1 requires TLS", "tls(");
  }

  @Test
  void aTimeoutNamesTheEndpointThatDoesNotRespond() throws IOException {
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var client = KeelsonClient.connect("127.0.0.1:" + silent.getLocalPort())) {
      // Repeated, because on a busy machine a call can time out before its first attempt.
      await()
          .atMost(ofSeconds(60))
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> client.kv().within(ofMillis(50)).put("a", "1"))
                      .isInstanceOf(UnavailableException.class)
                      .hasMessage("timed out connecting to 127.0.0.1:" + silent.getLocalPort()));
    }
  }
}
