package dev.keelson.server.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member whose clients come over TLS. */
@Timeout(300)
@Tag("full")
@Tag("safety")
class SecureClientPortTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir Path directory;
  private final ReservedPort clients = ReservedPort.any();
  private final ReservedPort peers = ReservedPort.any();
  private final ReservedPort metrics = ReservedPort.any();
  private final int port = clients.number();

  @AfterEach
  void releasePorts() {
    clients.close();
    peers.close();
    metrics.close();
  }

  private KeelsonServer start(String... security) throws Exception {
    String peerUrl = peers.url();
    var flags =
        new ArrayList<>(
            List.of(
                "--name=m",
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=https://127.0.0.1:" + port,
                "--advertise-client-urls=https://127.0.0.1:" + port,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=m=" + peerUrl));
    flags.addAll(List.of(security));
    return KeelsonServer.start(ServerConfig.of(flags.toArray(String[]::new)));
  }

  private CertificateFiles files(String name) {
    return new CertificateFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
  }

  private static TlsContexts client(Optional<CertificateFiles> own, Path trusted)
      throws TlsException {
    var settings =
        new TlsSettings(
            Optional.empty(),
            own,
            Optional.of(trusted),
            false,
            Optional.empty(),
            TlsSettings.Allowed.ALL,
            TlsSettings.Protocols.DEFAULT);
    return TlsContexts.open(settings, List.of("h2"));
  }

  private void put(TlsContexts client) {
    var channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(client.dialling()).build();
    try {
      var _ =
          KVGrpc.newBlockingStub(channel)
              .withWaitForReady()
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    } finally {
      channel.shutdownNow();
    }
  }

  private String get(TlsContexts client, String path) throws IOException {
    return get(client, port, path);
  }

  private static String get(TlsContexts client, int at, String path) throws IOException {
    try (var plain = new Socket(InetAddress.getLoopbackAddress(), at);
        var socket = client.secure(plain, "127.0.0.1", at)) {
      String head = "GET " + path + " HTTP/1.1\r\nHost: m\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void clientsWithACertificateAreServedAndABrokenFileIsReported() throws Exception {
    var authority = CertificateAuthority.create("ca", Instant.now(), YEAR);
    var trusted = directory.resolve("ca.crt");
    CertificateAuthority.writeBundle(trusted, List.of(authority));
    authority
        .issue(CertificateProfile.member("m", List.of("127.0.0.1"), Instant.now(), YEAR))
        .write(files("m"));
    authority.issue(CertificateProfile.client("app", Instant.now(), YEAR)).write(files("app"));
    try (var _ =
        start(
            "--cert-file=" + files("m").certificate(),
            "--key-file=" + files("m").key(),
            "--trusted-ca-file=" + trusted,
            "--client-cert-auth")) {
      var app = client(Optional.of(files("app")), trusted);
      put(app);
      assertThat(get(app, "/metrics"))
          .contains("keelson_certificate_problem{for=\"clients\"} 0")
          .containsPattern("keelson_certificate_days_left\\{.*m\\.crt.*} 36[45]");
      assertThatThrownBy(() -> get(client(Optional.empty(), trusted), "/version"))
          .isInstanceOf(IOException.class);

      Files.writeString(files("m").key(), "broken");

      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(
              () ->
                  assertThat(get(app, "/metrics"))
                      .contains("keelson_certificate_problem{for=\"clients\"} 1"));
      put(app);
      assertThat(get(app, "/health")).contains("\"health\":\"true\"", "CERTIFICATE PROBLEM");
    }
  }

  @Test
  @Tag("TL8")
  void aPortForMetricsDemandsTheSameCertificates() throws Exception {
    var authority = CertificateAuthority.create("ca", Instant.now(), YEAR);
    var trusted = directory.resolve("ca.crt");
    CertificateAuthority.writeBundle(trusted, List.of(authority));
    authority
        .issue(CertificateProfile.member("m", List.of("127.0.0.1"), Instant.now(), YEAR))
        .write(files("m"));
    authority.issue(CertificateProfile.client("app", Instant.now(), YEAR)).write(files("app"));
    try (var _ =
        start(
            "--listen-metrics-urls=https://127.0.0.1:" + metrics.number(),
            "--cert-file=" + files("m").certificate(),
            "--key-file=" + files("m").key(),
            "--trusted-ca-file=" + trusted)) {
      assertThat(get(client(Optional.of(files("app")), trusted), metrics.number(), "/metrics"))
          .contains("etcd_server_has_leader")
          .as("of --metrics=extensive alone")
          .doesNotContain("grpc_server_handling_seconds");
      assertThatThrownBy(() -> get(client(Optional.empty(), trusted), metrics.number(), "/metrics"))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void memberSignsItsOwnCertificateOnce() throws Exception {
    var certificate = directory.resolve(Path.of("data", "fixtures", "client", "cert.pem"));
    try (var _ = start("--auto-tls")) {
      put(client(Optional.empty(), certificate));
    }
    byte[] first = Files.readAllBytes(certificate);
    try (var _ = start("--auto-tls")) {
      put(client(Optional.empty(), certificate));
    }
    assertThat(Files.readAllBytes(certificate)).isEqualTo(first);
  }
}
