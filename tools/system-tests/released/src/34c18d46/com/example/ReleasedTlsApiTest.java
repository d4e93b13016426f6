package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Tls;
import dev.keelson.client.socket.SocketTransport;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testkit.KeelsonCluster;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsSockets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses the TLS APIs that the second release added. */
@KeelsonCluster(tls = true)
@Timeout(300)
class ReleasedTlsApiTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @Test
  void bothTransportsConnectWithMutualTls(EmbeddedCluster cluster) throws Exception {
    var own = cluster.clientCertificate().orElseThrow();
    var files = new CertificateFiles(own.certificate(), own.key());
    var sockets = TlsSockets.open(Optional.of(own.authority()), Optional.of(files), true);
    try (var writer =
            KeelsonClient.builder()
                .endpoints(cluster.endpoints())
                .tls(Tls.trusting(own.authority()).showing(own.certificate(), own.key()))
                .callTimeout(LONG)
                .build();
        var reader =
            KeelsonClient.builder()
                .endpoints(cluster.endpoint(0).replace("https://", ""))
                .transport(() -> new SocketTransport(LONG, sockets::over))
                .callTimeout(LONG)
                .build()) {
      writer.kv().put("k", "encrypted");
      assertEquals("encrypted", reader.kv().get("k").orElseThrow().text());
    }
  }
}
