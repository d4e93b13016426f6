package dev.keelson.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Tls;
import dev.keelson.client.UnavailableException;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster whose clients and members meet by TLS alone. */
@KeelsonCluster(members = 3, tls = true)
@Timeout(240)
@Tag("full")
class TlsClusterTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @Test
  void itsClientHasWhatItNeeds(EmbeddedCluster cluster, KeelsonClient client) {
    cluster.kill(cluster.awaitLeader());

    cluster.awaitLeader();
    client.kv().within(LONG).put("k", "v");
    assertThat(client.kv().within(LONG).get("k").map(KeyValue::text)).contains("v");
  }

  @Test
  void aClientWithoutACertificateIsRefused(EmbeddedCluster cluster) {
    var own = cluster.clientCertificate().orElseThrow();
    try (var stranger =
        KeelsonClient.builder()
            .endpoints(cluster.endpoints())
            .tls(Tls.trusting(own.authority()))
            .callTimeout(Duration.ofSeconds(2))
            .build()) {
      assertThatThrownBy(() -> stranger.kv().get("k")).isInstanceOf(UnavailableException.class);
    }
  }
}
