package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whose connections are accepted, and which certificates are shown. */
@Tag("full")
class TlsContextsTest {
  private static final List<String> NO_PROTOCOLS = List.of();

  @TempDir Path directory;
  private Material material;
  private CertificateAuthority authority;
  private Path trusted;
  private CertificateFiles own;

  @BeforeEach
  void makeCertificates() {
    material = new Material(directory);
    authority = Material.authority("ca");
    trusted = material.bundle("ca.crt", authority);
    own = material.write("member", authority.issue(Material.member("127.0.0.1", "node_1")));
  }

  private static TlsContexts open(TlsSettings settings) throws TlsException {
    return TlsContexts.open(settings, NO_PROTOCOLS);
  }

  private TlsContexts member() throws TlsException {
    return open(Material.settings(own, trusted));
  }

  private TlsContexts client(KeyedCertificate certificate) throws TlsException {
    return open(Material.settings(material.write("client", certificate), trusted));
  }

  private TlsContexts accepting(TlsSettings.Allowed allowed) throws TlsException {
    return open(Material.settings(own, trusted, Optional.empty(), allowed));
  }

  private static void assertDone(TlsContexts client, TlsContexts server) {
    try (var handshake = HandshakeInMemory.between(client, server)) {
      assertThat(handshake.clientFault()).isEmpty();
      assertThat(handshake.serverFault()).isEmpty();
      assertThat(handshake.isDone()).isTrue();
    }
  }

  private static void assertServerRefuses(TlsContexts client, TlsContexts server, String reason) {
    try (var handshake = HandshakeInMemory.between(client, server)) {
      assertThat(handshake.isDone()).isFalse();
      assertThat(handshake.serverFault()).contains(reason);
      assertThat(handshake.clientFault()).containsIgnoringCase("alert");
    }
  }

  /** Ed25519 takes the JDK's engine, the others OpenSSL where it loads. */
  @ParameterizedTest
  @EnumSource(KeyKind.class)
  void bothSidesVerifyEachOther(KeyKind kind) throws Exception {
    own = material.write("member", authority.issue(Material.member("127.0.0.1").with(kind)));
    var contexts = TlsContexts.open(Material.settings(own, trusted), List.of("h2", "http/1.1"));

    try (var handshake = HandshakeInMemory.between(contexts, contexts)) {
      assertThat(handshake.isDone()).isTrue();
      assertThat(handshake.protocol()).isEqualTo("TLSv1.3");
      assertThat(handshake.applicationProtocol()).contains("h2");
    }
  }

  @Test
  void clientNeedsACertificateOfTheAuthority() throws Exception {
    var server = member();
    var stranger = Material.authority("ca").issue(Material.client("app"));
    var without =
        new TlsSettings(
            Optional.empty(),
            Optional.empty(),
            Optional.of(trusted),
            false,
            Optional.empty(),
            TlsSettings.Allowed.ALL,
            TlsSettings.Protocols.DEFAULT);

    assertDone(client(authority.issue(Material.client("app"))), server);
    assertServerRefuses(client(stranger), server, "not signed by a trusted CA");
    assertServerRefuses(open(without), server, "");
  }

  @Test
  void certificateForServersAloneIsNoClients() throws Exception {
    var profile = Material.member("127.0.0.1").with(Set.of(CertificateProfile.Usage.SERVER));
    assertServerRefuses(client(authority.issue(profile)), member(), "client authentication");
  }

  @Test
  void expiredCertificateIsRefusedWithItsDate() throws Exception {
    var now = Instant.now();
    var profile =
        Material.client("app").validFrom(now.minus(Duration.ofDays(2)), now.minusSeconds(60));
    assertServerRefuses(client(authority.issue(profile)), member(), "has expired");
  }

  @Test
  void diallerRefusesTheCertificateOfAnotherHost() throws Exception {
    var contexts = member();
    for (String host : List.of("127.0.0.1", "node_1", "NODE_1", "::ffff:127.0.0.1")) {
      try (var handshake =
          new HandshakeInMemory(contexts.dialling(), host, contexts.listening(), "127.0.0.1")) {
        assertThat(handshake.isDone()).as(host).isTrue();
      }
    }
    try (var handshake =
        new HandshakeInMemory(contexts.dialling(), "node_2", contexts.listening(), "::1")) {
      assertThat(handshake.isDone()).isFalse();
      assertThat(handshake.clientFault())
          .contains("the certificate is valid for node_1, 127.0.0.1, not for node_2");
    }
  }

  @Test
  @Tag("TL3")
  void revokedCertificateIsRefusedOnceTheListNamesIt() throws Exception {
    var revoked = authority.issue(Material.client("revoked"));
    var app = client(revoked);
    var list = material.write("ca.crl", authority.revoke(List.of(), Instant.now(), Material.YEAR));
    var server = open(Material.settings(own, trusted, Optional.of(list), TlsSettings.Allowed.ALL));
    assertDone(app, server);

    byte[] next = authority.revoke(List.of(revoked.certificate()), Instant.now(), Material.YEAR);
    material.write("ca.crl", KeyedCertificate.pem("X509 CRL", next).getBytes(US_ASCII));
    server.refresh();

    assertServerRefuses(app, server, "is revoked");
    assertThat(server.problem()).isEmpty();
  }

  @Test
  @Tag("TL4")
  void allowedNamesAreDemanded() throws Exception {
    var byName = accepting(new TlsSettings.Allowed(List.of("app"), List.of(), true));
    var byHost = accepting(new TlsSettings.Allowed(List.of(), List.of("app.example"), true));
    var app = client(authority.issue(Material.client("app")));

    assertDone(app, byName);
    assertServerRefuses(app, byHost, "is valid for no host, which is not allowed");
    var member =
        client(
            authority.issue(
                CertificateProfile.member(
                    "m1", List.of("*.example"), Instant.now(), Material.YEAR)));
    assertDone(member, byHost);
    assertServerRefuses(member, byName, "the common name 'm1' is not allowed");
  }

  @Test
  @Tag("TL5")
  void peerMustComeFromAnAddressOfItsCertificate() throws Exception {
    var settings =
        Material.settings(
            own, trusted, Optional.empty(), new TlsSettings.Allowed(List.of(), List.of(), false));
    var lookup =
        new HostLookup() {
          @Override
          public Stream<String> namesOf(byte[] address) {
            return address[3] == 7 ? Stream.of("seven", "seven.example.") : Stream.of();
          }

          @Override
          public List<byte[]> addressesOf(String name) {
            return name.equals("eight.example") ? List.of(new byte[] {10, 0, 0, 8}) : List.of();
          }
        };
    var server = TlsContexts.open(settings, NO_PROTOCOLS, lookup, Instant::now);

    assertThat(isTakenFrom("10.0.0.1", server, "10.0.0.1")).isTrue();
    assertThat(isTakenFrom("10.0.0.2", server, "10.0.0.1")).isFalse();
    assertThat(isTakenFrom("10.0.0.7", server, "seven.example")).isTrue();
    assertThat(isTakenFrom("10.0.0.7", server, "*.example")).isTrue();
    assertThat(isTakenFrom("10.0.0.8", server, "eight.example")).isTrue();
    assertThat(isTakenFrom("10.0.0.9", server, "eight.example")).isFalse();
    assertThat(isTakenFrom("10.0.0.9", server)).isTrue();
    assertThat(isTakenFrom("10.0.0.2", member(), "10.0.0.1")).isTrue();
  }

  private boolean isTakenFrom(String remote, TlsContexts server, String... hosts)
      throws TlsException {
    var peer = client(authority.issue(Material.member(hosts)));
    try (var handshake =
        new HandshakeInMemory(peer.dialling(), "127.0.0.1", server.listening(), remote)) {
      return handshake.isDone();
    }
  }

  @Test
  void versionsAndCipherSuitesAreThoseThatWereSet() throws Exception {
    String suite = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
    var older = open(with(new TlsSettings.Protocols(List.of("TLSv1.2"), List.of(suite))));
    var newer = open(with(new TlsSettings.Protocols(List.of("TLSv1.3"), List.of())));

    try (var handshake = HandshakeInMemory.between(member(), older)) {
      assertThat(handshake.protocol()).isEqualTo("TLSv1.2");
      assertThat(handshake.cipherSuite()).isEqualTo(suite);
    }
    try (var handshake = HandshakeInMemory.between(older, newer)) {
      assertThat(handshake.isDone()).isFalse();
    }
    var impossible =
        with(new TlsSettings.Protocols(List.of("TLSv1.2"), List.of("TLS_RSA_WITH_RC4_128_SHA")));
    assertThatThrownBy(() -> open(impossible)).isInstanceOf(TlsException.class);
  }

  private TlsSettings with(TlsSettings.Protocols protocols) {
    return new TlsSettings(
        Optional.of(own),
        Optional.empty(),
        Optional.of(trusted),
        false,
        Optional.empty(),
        TlsSettings.Allowed.ALL,
        protocols);
  }

  @Test
  @Tag("TL3")
  void changedFilesCountForNewConnections() throws Exception {
    var server = member();
    var next = authority.issue(Material.member("127.0.0.1"));
    material.write("member", next);

    server.refresh();

    try (var handshake = HandshakeInMemory.between(server, server)) {
      assertThat(handshake.shown()).isEqualTo(next.certificate());
    }
  }

  @Test
  @Tag("TL3")
  void brokenFilesLeaveTheLastGoodOnesInUse() throws Exception {
    var server = member();
    var app = client(authority.issue(Material.client("app")));
    byte[] key = Files.readAllBytes(own.key());

    Files.writeString(own.key(), "broken");
    server.refresh();
    assertDone(app, server);
    assertThat(server.problem()).contains(own.key() + ": no private key found");

    // Another file still counts at once.
    var other = Material.authority("other");
    material.bundle("ca.crt", other);
    server.refresh();
    assertServerRefuses(app, server, "not signed by a trusted CA");
    assertThat(server.problem()).contains(own.key() + ": no private key found");

    Files.write(own.key(), key);
    server.refresh();
    assertThat(server.problem()).isEmpty();
  }

  @Test
  void keyMustFitItsCertificate() throws Exception {
    for (var kind : KeyKind.values()) {
      var one = material.write("one", authority.issue(Material.client("one").with(kind)));
      var two = material.write("two", authority.issue(Material.client("two").with(kind)));
      var mixed = new CertificateFiles(one.certificate(), two.key());
      assertThatThrownBy(() -> open(Material.settings(mixed, trusted)))
          .isInstanceOf(TlsException.class)
          .hasMessage(
              two.key()
                  + ": the private key does not match the certificate in "
                  + one.certificate());
    }
  }

  /** It may be renewed while the member runs; nothing else would bring a cluster back. */
  @Test
  void expiredCertificateIsAProblemAndNoEnd() throws Exception {
    var clock = new AtomicReference<>(Instant.now());
    var server =
        TlsContexts.open(
            Material.settings(own, trusted), NO_PROTOCOLS, HostLookup.SYSTEM, clock::get);
    assertThat(server.problem()).isEmpty();
    long end = server.certificates().get(0).endEpochSeconds();
    assertThat(server.certificates())
        .extracting(CertificateLife::file)
        .containsExactly(own.certificate(), trusted);

    clock.set(Instant.ofEpochSecond(end + 1));

    assertThat(server.problem().orElseThrow())
        .isEqualTo(
            own.certificate()
                + ": the certificate has expired: it was valid until "
                + Instant.ofEpochSecond(end));
    assertServerRefuses(member(), server, "has expired");
    clock.set(Instant.now());
    assertDone(server, server);
  }

  @Test
  void expiredCertificateDoesNotReplaceAValidOne() throws Exception {
    var server = member();
    var past = Instant.now().minusSeconds(60);
    material.write(
        "member",
        authority.issue(Material.member("127.0.0.1").validFrom(past.minusSeconds(60), past)));

    server.refresh();

    assertDone(server, server);
    assertThat(server.problem().orElseThrow()).contains("has expired");
  }

  @Test
  @Tag("TL6")
  void selfSignedCertificateIsMadeOnceAndRenewedAtItsEnd() throws Exception {
    var clock = new AtomicReference<>(Instant.now());
    var settings =
        TlsSettings.selfSigned(
            directory.resolve("fixtures/peer"),
            new TlsSettings.SelfSigned(List.of("127.0.0.1"), 1),
            TlsSettings.Protocols.DEFAULT);
    var first = TlsContexts.open(settings, NO_PROTOCOLS, HostLookup.SYSTEM, clock::get);
    var again = TlsContexts.open(settings, NO_PROTOCOLS, HostLookup.SYSTEM, clock::get);
    assertThat(again.certificates()).isEqualTo(first.certificates());
    assertDone(first, again);

    clock.set(clock.get().plus(Duration.ofDays(366)));
    first.refresh();

    assertThat(first.problem()).isEmpty();
    assertThat(first.certificates().get(0).endEpochSeconds())
        .isGreaterThan(clock.get().getEpochSecond());
  }
}
