package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.CertificateFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One CA signs members and clients, and member m2 is stopped. */
@Tag("MB-rejoin")
@Tag("TL-member")
@Tag("full")
@Timeout(400)
class SecureRejoinScenarioTest {
  @TempDir private Path directory;
  private final List<ReservedPort> clients = Stream.generate(ReservedPort::any).limit(3).toList();
  private final List<ReservedPort> peers = Stream.generate(ReservedPort::any).limit(4).toList();
  private int starts;

  @AfterEach
  void releasePorts() {
    Stream.concat(clients.stream(), peers.stream()).forEach(ReservedPort::close);
  }

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
  }

  private String secureUrl(int member) {
    return "https://127.0.0.1:" + peers.get(member).number();
  }

  /** Starts a member with an empty data directory. */
  private KeelsonServer start(int member, String urlOfLast, CertificateFiles certificate)
      throws ConfigException, StartException {
    return start(member, urlOfLast, certificate, directory.resolve("start-" + ++starts));
  }

  private KeelsonServer start(
      int member, String urlOfLast, CertificateFiles certificate, Path dataDir)
      throws ConfigException, StartException {
    String own = member == 2 ? urlOfLast : secureUrl(member);
    return KeelsonServer.start(
        ServerConfig.of(
            "--name=m" + member,
            "--data-dir=" + dataDir,
            "--listen-client-urls=" + clients.get(member).url(),
            "--advertise-client-urls=" + clients.get(member).url(),
            "--listen-peer-urls=" + own,
            "--initial-advertise-peer-urls=" + own,
            "--initial-cluster=m0=%s,m1=%s,m2=%s".formatted(secureUrl(0), secureUrl(1), urlOfLast),
            "--initial-cluster-state=" + (starts > 3 ? "existing" : "new"),
            "--peer-cert-file=" + certificate.certificate(),
            "--peer-key-file=" + certificate.key(),
            "--peer-trusted-ca-file=" + directory.resolve("ca.crt"),
            "--peer-client-cert-auth"));
  }

  private String healthOfLast() throws IOException, InterruptedException {
    var uri = URI.create(clients.get(2).url() + "/health");
    try (var http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    }
  }

  /** Starts a process in the name of m2, until it reports the reason or is taken. */
  private void isRefused(String url, CertificateFiles certificate, String reason) throws Exception {
    try (var process = start(2, url, certificate)) {
      soon().until(() -> process.status().lastIndex() > 0 || healthOfLast().contains(reason));
      assertThat(process.status().lastIndex()).as("entries that it was sent").isZero();
    }
  }

  @Test
  @Tag("DK-repair")
  @Tag("safety")
  void onlyAMembersCertificateFetchesAStore() throws Exception {
    var ca = CertificateDirectory.open(directory, Instant.now());
    var ofMembers = ca.member("member", List.of("127.0.0.1"));
    try (var _ = start(0, secureUrl(2), ofMembers);
        var _ = start(1, secureUrl(2), ofMembers);
        var client = new TestClient(clients.get(0).number())) {
      try (var _ = start(2, secureUrl(2), ofMembers)) {
        client.put("k", "1");
        soon().until(() -> client.members().stream().noneMatch(one -> one.getName().isEmpty()));
      }
      var before = client.members();
      Path dataDir = directory.resolve("start-3");
      Files.writeString(dataDir.resolve("member/state/store-1/CURRENT"), "garbage");

      assertThatThrownBy(() -> start(2, secureUrl(2), ca.client(), dataDir))
          .hasMessageContainingAll("failed to fetch a store", "certificate");

      try (var _ = start(2, secureUrl(2), ofMembers, dataDir)) {
        soon().until(() -> healthOfLast().contains("\"health\":\"true\""));
        assertThat(client.members()).isEqualTo(before);
      }
    }
  }

  @Test
  void onlyTheRecordedUrlWithItsCertificateGetsTheData() throws Exception {
    var ca = CertificateDirectory.open(directory, Instant.now());
    var ofMembers = ca.member("member", List.of("127.0.0.1"));
    try (var _ = start(0, secureUrl(2), ofMembers);
        var _ = start(1, secureUrl(2), ofMembers);
        var client = new TestClient(clients.get(0).number())) {
      try (var _ = start(2, secureUrl(2), ofMembers)) {
        client.put("k", "1");
        soon().until(() -> client.members().stream().noneMatch(one -> one.getName().isEmpty()));
      }
      var before = client.members();

      isRefused(peers.get(3).url(), ca.client(), "its certificate is valid for no host");
      isRefused(peers.get(2).url(), ofMembers, "keelson member update");
      assertThat(client.members()).isEqualTo(before);

      try (var _ = start(2, secureUrl(2), ofMembers)) {
        soon().until(() -> healthOfLast().contains("\"health\":\"true\""));
        assertThat(client.members())
            .isNotEqualTo(before)
            .flatExtracting(Member::getPeerURLsList)
            .containsExactlyInAnyOrder(secureUrl(0), secureUrl(1), secureUrl(2));
      }
    }
  }
}
