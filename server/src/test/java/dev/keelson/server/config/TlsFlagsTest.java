package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsSettings;
import dev.keelson.tls.TlsSettings.Protocols;
import dev.keelson.tls.TlsSettings.SelfSigned;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The flags for TLS, and what becomes of them. */
class TlsFlagsTest {
  private static final List<String> HTTPS =
      List.of(
          "--listen-client-urls=https://127.0.0.1:2379",
          "--advertise-client-urls=https://a.example:2379",
          "--listen-peer-urls=https://127.0.0.1:2380",
          "--initial-advertise-peer-urls=https://a.example:2380");

  private static final List<String> CERTIFICATES =
      List.of(
          "--cert-file=/c/server.crt",
          "--key-file=/c/server.key",
          "--peer-cert-file=/c/peer.crt",
          "--peer-key-file=/c/peer.key");

  private static final String YAML =
      """
      listen-client-urls: https://127.0.0.1:2379
      advertise-client-urls: https://a.example:2379
      listen-peer-urls: https://127.0.0.1:2380
      initial-advertise-peer-urls: https://a.example:2380
      client-transport-security:
        cert-file: /c/server.crt
        key-file: /c/server.key
        trusted-ca-file: /c/ca.crt
        client-cert-auth: true
        allowed-hostname: [a.example, b.example]
      peer-transport-security:
        cert-file: /c/peer.crt
        key-file: /c/peer.key
        client-cert-file: /c/out.crt
        client-key-file: /c/out.key
        trusted-ca-file: /c/peer-ca.crt
        allowed-cn: [m1, m2]
        skip-client-san-verification: true
      """;

  @Test
  void bothPlanesHaveTheirOwnSettings() {
    var security =
        run(
                List.of(
                    "--trusted-ca-file=/c/ca.crt",
                    "--client-cert-auth",
                    "--client-cert-allowed-hostname=a.example,b.example",
                    "--peer-client-cert-file=/c/out.crt",
                    "--peer-client-key-file=/c/out.key",
                    "--peer-trusted-ca-file=/c/peer-ca.crt",
                    "--peer-cert-allowed-cn=m1,m2",
                    "--peer-skip-client-san-verification"),
                HTTPS,
                CERTIFICATES)
            .config()
            .security();

    var clients = security.clients();
    assertThat(clients.listening()).contains(files("/c/server.crt", "/c/server.key"));
    assertThat(clients.dialling()).isEmpty();
    assertThat(clients.authorities()).contains(Path.of("/c/ca.crt"));
    assertThat(clients.allowed().hostNames()).containsExactly("a.example", "b.example");
    assertThat(security.commonNameIsUser()).isTrue();
    var peers = security.peers();
    assertThat(peers.listening()).contains(files("/c/peer.crt", "/c/peer.key"));
    assertThat(peers.dialling()).contains(files("/c/out.crt", "/c/out.key"));
    assertThat(peers.allowed().commonNames()).containsExactly("m1", "m2");
    assertThat(peers.allowed().anyAddress()).isTrue();
    assertThat(peers.protocols()).isEqualTo(Protocols.DEFAULT);
  }

  @Test
  void theFileHasThemInSections() {
    var byFlags =
        run(
            List.of(
                "--trusted-ca-file=/c/ca.crt",
                "--client-cert-auth",
                "--client-cert-allowed-hostname=a.example,b.example",
                "--peer-client-cert-file=/c/out.crt",
                "--peer-client-key-file=/c/out.key",
                "--peer-trusted-ca-file=/c/peer-ca.crt",
                "--peer-cert-allowed-cn=m1,m2",
                "--peer-skip-client-san-verification"),
            HTTPS,
            CERTIFICATES);
    var byFile = ServerCommand.read(List.of("--config-file=m.yml"), Map.of(), _ -> YAML);

    assertThat(byFile).isEqualTo(byFlags);
  }

  @Test
  @Tag("AU27")
  void anAuthorityAloneDemandsCertificatesAndNamesNoUsers() {
    var security =
        run(List.of("--trusted-ca-file=ca.crt"), HTTPS, CERTIFICATES).config().security();

    assertThat(security.clients().clientCertificates()).isTrue();
    assertThat(security.commonNameIsUser()).isFalse();
    assertThat(security.peers().clientCertificates()).isFalse();
  }

  @Test
  void aCertificateOfItsOwnIsForAllItsNames() {
    var config =
        run(
                List.of("--auto-tls", "--peer-auto-tls", "--data-dir=/d"),
                HTTPS,
                List.of("--self-signed-cert-validity=3"))
            .config();

    var clients = config.security().clients();
    assertThat(clients.listening())
        .contains(files("/d/fixtures/client/cert.pem", "/d/fixtures/client/key.pem"));
    assertThat(clients.selfSigned()).contains(new SelfSigned(List.of("127.0.0.1", "a.example"), 3));
    assertThat(config.security().peers().listening())
        .contains(files("/d/fixtures/peer/cert.pem", "/d/fixtures/peer/key.pem"));
  }

  /** etcd passes over auto-tls where there is a certificate. */
  @Test
  void aCertificateThatIsGivenWinsOverOneOfItsOwn() {
    var security = run(List.of("--auto-tls"), HTTPS, CERTIFICATES).config().security();

    assertThat(security.clients().selfSigned()).isEmpty();
    assertThat(security.clients().listening()).contains(files("/c/server.crt", "/c/server.key"));
  }

  @Test
  void certificatesWithoutAnHttpsUrlAreWarnedOf() {
    var run = run(List.of(), List.of(), CERTIFICATES);

    assertThat(run.config().security().clients()).isEqualTo(TlsSettings.NONE);
    assertThat(run.config().security().peers().listening())
        .as("for connections to peers that are ahead")
        .isPresent();
    assertThat(run.warnings())
        .containsExactly(
            "--cert-file is set, but connections are not encrypted: --listen-client-urls"
                + " has no https:// URL",
            "--peer-cert-file is set, but connections are not encrypted:"
                + " --listen-peer-urls has no https:// URL");
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource({
    "TLS1.2, '', TLSv1.2 TLSv1.3",
    "'', '', TLSv1.2 TLSv1.3",
    "TLS1.3, '', TLSv1.3",
    "TLS1.3, TLS1.3, TLSv1.3",
    "TLS1.2, TLS1.2, TLSv1.2"
  })
  void versionsHaveALeastAndAMost(String least, String most, String versions) {
    var flags = List.of("--tls-min-version=" + least, "--tls-max-version=" + most);

    assertThat(run(flags, HTTPS, CERTIFICATES).config().security().peers().protocols().versions())
        .containsExactly(versions.split(" "));
  }

  @Test
  void suitesKeepTheirOrderAndHaveTheirIanaNames() {
    var suites =
        "--cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,"
            + "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    var security = run(List.of(suites), HTTPS, CERTIFICATES).config().security();

    assertThat(security.clients().protocols().cipherSuites())
        .containsExactly(
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--tls-min-version=TLS1.3 | --tls-max-version=TLS1.2 | is below --tls-min-version",
        "--tls-min-version=TLS1.3 | --cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA |"
            + " remove one of the flags",
        "--peer-cert-allowed-cn=a | --peer-cert-allowed-hostname=b | specify only one" + " of them",
        "--auto-tls | --self-signed-cert-validity=0 | must be from 1 to 1000"
      })
  void whatExcludesEachOtherIsRefused(String one, String other, String reason) {
    var flags = new ArrayList<>(HTTPS);
    flags.add("--peer-auto-tls");
    flags.add("--auto-tls");
    flags.add(one);
    flags.add(other);
    var refused = (ServerCommand.Refused) ServerCommand.read(flags, Map.of(), _ -> "");

    assertThat(refused.exitCode()).isEqualTo(ConfigException.INVALID);
    assertThat(refused.line()).contains(reason);
  }

  @Test
  void clientsMayBeServedAtAFile() {
    var listeners =
        run(List.of(
                "--listen-client-urls=unix:///run/keelson.sock,http://127.0.0.1:2379",
                "--advertise-client-urls=http://127.0.0.1:2379",
                "--listen-metrics-urls=http://0.0.0.0:2381",
                "--listen-client-http-urls=http://127.0.0.1:2382"))
            .config()
            .listeners();

    assertThat(listeners.listenClientUrls())
        .first()
        .hasToString("unix:///run/keelson.sock")
        .matches(MemberUrl::isSocketFile);
    assertThat(listeners.listenMetricsUrls()).map(MemberUrl::port).containsExactly(2381);
    assertThat(listeners.listenClientHttpUrls()).map(MemberUrl::port).containsExactly(2382);
  }

  private static CertificateFiles files(String certificate, String key) {
    return new CertificateFiles(Path.of(certificate), Path.of(key));
  }

  @SafeVarargs
  private static ServerCommand.Run run(List<String>... flags) {
    var all = new ArrayList<String>();
    for (var some : flags) {
      all.addAll(some);
    }
    var read = ServerCommand.read(all, Map.of(), _ -> "");
    assertThat(read).isInstanceOf(ServerCommand.Run.class);
    return (ServerCommand.Run) read;
  }
}
