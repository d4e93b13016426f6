package dev.keelson.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An address that is listed with both http:// and https://. */
@Timeout(180)
@Tag("TL-schemes")
@Tag("full")
class MixedSchemesTest {
  private TestCertificates certificates;
  private Optional<PortSecurity> security;

  @BeforeEach
  void createCertificates(@TempDir Path directory) throws TlsException {
    certificates = new TestCertificates(directory);
    var contexts = TlsContexts.open(certificates.listener(false), PortSecurity.PROTOCOLS);
    security = Optional.of(PortSecurity.of(contexts, false));
  }

  private static List<ListenAddress> addresses(String clientUrls, String metricsUrls)
      throws ConfigException {
    var config =
        ServerConfig.of(
            "--listen-client-urls=" + clientUrls,
            "--listen-metrics-urls=" + metricsUrls,
            "--advertise-client-urls=http://127.0.0.1:2379",
            "--auto-tls");
    return ListenAddress.of(config.listeners());
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://@,https://@", "https://@,http://@,https://@"})
  void bothAreServedAndTlsStillRequiresACertificate(String urls) throws Exception {
    try (var clients = ReservedPort.any();
        var metrics = ReservedPort.any();
        var port =
            TestPort.start(
                addresses(
                    urls.replace("@", clients.endpoint()), urls.replace("@", metrics.endpoint())),
                security,
                60_000,
                TestAccess.dependencies())) {
      var tls = port.channel(certificates.grpc(certificates.client("known")));
      for (var channel : List.of(port.channel(), tls)) {
        var status =
            MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        assertThat(status.getHeader().getClusterId()).isEqualTo(TestPort.CLUSTER);
      }
      assertBothAreServed(clients.endpoint());
      assertBothAreServed(metrics.endpoint());
    }
  }

  @Test
  void bothAreServedWhileTheMemberWaitsToStart() throws Exception {
    try (var reserved = ReservedPort.any()) {
      var addresses = addresses("http://@,https://@".replace("@", reserved.endpoint()), "");
      try (var _ =
          WaitingPort.start(
              addresses,
              security,
              () -> NotReadyReason.Code.UNKNOWN.with("a peer"),
              (_, _) -> {})) {
        assertBothAreServed(reserved.endpoint());
      }
    }
  }

  private void assertBothAreServed(String endpoint) throws Exception {
    assertThat(probe("http://" + endpoint, false)).isEqualTo(200);
    assertThat(probe("https://" + endpoint, true)).isEqualTo(200);
    assertThatThrownBy(() -> probe("https://" + endpoint, false)).isInstanceOf(IOException.class);
  }

  private int probe(String url, boolean withCertificate) throws Exception {
    var tls =
        certificates.http(
            withCertificate ? Optional.of(certificates.client("known")) : Optional.empty());
    try (var http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build()) {
      var request = HttpRequest.newBuilder(URI.create(url + "/livez")).build();
      return http.send(request, BodyHandlers.discarding()).statusCode();
    }
  }
}
