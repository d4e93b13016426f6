package dev.keelson.tls;

import static dev.keelson.tls.ChainCase.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates on which Go differs from the JDK or BoringSSL. These tests do not need Go. */
@Tag("full")
@Tag("safety")
class GoRulesTest {
  private static final String TLS_13 = "TLSv1.3";

  private final Draft root = Draft.ca("root");
  private final Draft middle = Draft.ca("middle");
  private final Draft leaf = Draft.leaf("EC-256");
  @TempDir private Path directory;
  private CertificateFiles ordinary;

  @BeforeEach
  void writeOrdinaryCertificate() throws Exception {
    ordinary = direct(Draft.leaf("EC-256")).write(directory.resolve("ordinary"));
  }

  private ChainCase chain(Draft holder, List<byte[]> trusted, byte[]... chain) {
    return new ChainCase(trusted, List.of(chain), holder.keys, "127.0.0.1");
  }

  private ChainCase direct(Draft holder) {
    return chain(holder, List.of(root.selfSigned()), holder.signedBy(root));
  }

  private ChainCase indirect() {
    return chain(leaf, List.of(root.selfSigned()), leaf.signedBy(middle), middle.signedBy(root));
  }

  private TlsContexts member(CertificateFiles own) throws TlsException {
    return TlsContexts.open(Material.settings(own, directory.resolve("ca.crt")), List.of());
  }

  /** Returns the verdicts of a listener, a dialling member and a command. */
  private List<String> verdicts(ChainCase chain) throws Exception {
    chain.write(directory);
    var member = member(ordinary);
    var command = TlsSockets.open(Optional.of(directory.resolve("ca.crt")), Optional.empty(), true);
    return List.of(
        chain.verdictOfListener(member, TLS_13),
        chain.verdictOfDialler(member, TLS_13),
        chain.verdictOfCommand(command));
  }

  /** Also checks that two members with this chain connect at the first attempt. */
  private void assertAccepted(ChainCase chain) throws Exception {
    assertThat(verdicts(chain)).containsOnly(OK);
    var member = member(chain.write(directory));
    try (var handshake = HandshakeInMemory.between(member, member)) {
      assertThat(handshake.serverFault() + handshake.clientFault()).isEmpty();
      assertThat(handshake.isDone()).isTrue();
    }
  }

  private void assertRejected(ChainCase chain, String reason) throws Exception {
    assertThat(verdicts(chain)).allSatisfy(verdict -> assertThat(verdict).contains(reason));
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC-521", "Ed25519-255", "RSA-1024"})
  void keyTypeNeedNotBeThatOfTheVerifyingSide(String type) throws Exception {
    assertAccepted(direct(Draft.leaf(type)));
  }

  @Test
  void keyUsageOfALeafIsIgnored() throws Exception {
    assertAccepted(direct(Draft.leaf("RSA-2048").with(Draft.KEY_USAGE, false, Der.flags(0x30))));
  }

  @Test
  void subjectAndIssuerMayBeEmpty() throws Exception {
    leaf.subject = Der.sequence();
    byte[] signed = leaf.selfSigned();

    assertAccepted(chain(leaf, List.of(signed), signed));
    assertThat(
            CommonName.of(Certificates.read(SourceFile.read(directory.resolve("ca.crt"))).get(0)))
        .isEmpty();
  }

  @Test
  void expiredRootIsRejectedUnlessItWasRenewed() throws Exception {
    byte[] renewed = root.selfSigned();
    byte[] expired = root.copy().expired().selfSigned();

    assertRejected(chain(leaf, List.of(expired), leaf.signedBy(root)), "'CN=root' has expired");
    assertAccepted(chain(leaf, List.of(expired, renewed), leaf.signedBy(root)));
  }

  @Test
  void extendedKeyUsageOfACaRestrictsItsCertificates() throws Exception {
    middle.usages(Draft.SERVER);
    var verdicts = verdicts(indirect());
    assertThat(verdicts.get(0)).contains("'CN=middle' does not permit client authentication");
    assertThat(verdicts.subList(1, 3)).containsOnly(OK);

    root.usages("1.3.6.1.5.5.7.3.3");
    assertRejected(direct(leaf), "extended key usage of the certificate of 'CN=root'");
  }

  @Test
  void nameConstraintsApplyToAlternativeNamesOnly() throws Exception {
    byte[] constraints = Der.sequence(Draft.subtrees(0, "DNS:store.test"));
    middle.with(Draft.NAME_CONSTRAINTS, true, constraints);
    assertAccepted(indirect());

    root.with(Draft.NAME_CONSTRAINTS, true, constraints);
    leaf.with(Draft.NAMES, false, Draft.names("IP:127.0.0.1", "DNS:bookstore.test"));
    assertRejected(direct(leaf), "'bookstore.test' is not allowed");
  }

  /** As in etcd 3.7 and earlier releases of Keelson. Go 1.27 rejects such a certificate. */
  @Test
  void ipv4MappedAddressCountsAsTheIpv4Address() throws Exception {
    leaf.with(Draft.NAMES, false, Draft.names("IP:::ffff:127.0.0.1"));
    assertAccepted(direct(leaf));

    root.with(
        Draft.NAME_CONSTRAINTS, true, Der.sequence(Draft.subtrees(1, "IP:127.0.0.0/255.0.0.0")));
    assertRejected(direct(leaf), "is not allowed");
  }

  /** As in etcd 3.7. Go 1.27 ignores such a value, so the random chains have none. */
  @Test
  void universalStringInANameIsRejected() throws Exception {
    byte[] value = Der.element(0x1c, new byte[] {0, 0, 0, 'u'});
    leaf.subject = Der.sequence(Der.set(Der.sequence(CommonName.IDENTIFIER, value)));

    assertThat(verdicts(direct(leaf))).doesNotContain(OK);
  }

  @Test
  void rootMustBeACaWithinItsPathLength() throws Exception {
    root.with(Draft.BASIC_CONSTRAINTS, true, Der.sequence(Der.yes(), Der.integer(0)));
    assertRejected(indirect(), "limits the path length to 0");

    root.with(Draft.BASIC_CONSTRAINTS, true, Der.sequence());
    assertRejected(direct(leaf), "lack CA:TRUE");
  }

  @Test
  void sha1SignatureIsRejected() throws Exception {
    leaf.hash = "SHA1";
    assertRejected(direct(leaf), "SHA-1");
  }

  @Test
  void commonNameIsNotAHostName() throws Exception {
    var named = new Draft("node.test", "EC-256");
    var chain = direct(named);

    var verdicts = verdicts(new ChainCase(chain.trusted(), chain.chain(), named.keys, "node.test"));

    assertThat(verdicts.subList(1, 3)).allMatch(one -> one.contains("valid for no host"));
  }

  @Test
  void pathSearchIsBounded() throws Exception {
    // Certificates with one name and key all sign each other, which gives 7! paths.
    var chain = new ArrayList<>(List.of(leaf.signedBy(middle)));
    for (int i = 0; i < 7; i++) {
      chain.add(middle.with(Draft.NAMES, false, Draft.names("DNS:ca" + i)).selfSigned());
    }

    assertRejected(
        chain(leaf, List.of(root.selfSigned()), chain.toArray(byte[][]::new)),
        "no valid path within 100 signature checks");
  }

  @Test
  void renewedCertificateMayHaveAnExpiredCrossSignedCaInItsFile() throws Exception {
    var member = member(direct(leaf).write(directory));
    byte[] crossSigned = root.copy().expired().signedBy(Draft.ca("old"));
    byte[] renewed = leaf.copy().signedBy(root);
    chain(leaf, List.of(root.selfSigned()), renewed, crossSigned).write(directory);

    member.refresh();

    assertThat(member.problem()).isEmpty();
    try (var handshake = HandshakeInMemory.between(member, member)) {
      assertThat(handshake.isDone()).isTrue();
      assertThat(handshake.shown().getEncoded()).isEqualTo(renewed);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSASSA-PSS-1024", "RSA-512", "Ed448-448"})
  void unusableKeyIsReportedAndTheLastGoodOneStays(String type) throws Exception {
    var files = direct(leaf).write(directory);
    var member = member(files);
    direct(Draft.leaf(type)).write(directory);

    member.refresh();

    assertThat(member.problem().orElse("")).contains("chain.crt: unsupported key type, expected");
    try (var handshake = HandshakeInMemory.between(member, member)) {
      assertThat(handshake.isDone()).isTrue();
    }
    assertThatThrownBy(() -> member(files)).hasMessageContaining("unsupported key type");
  }

  @Test
  void alertNamesTheCause() throws Exception {
    assumeTrue(OpenSsl.isAvailable(), "the JDK's engine has only one alert for clients");
    var authority = Material.authority("ca");
    var material = new Material(directory);
    var trusted = material.bundle("ca.crt", authority);
    var revoked = authority.issue(Material.client("app"));
    byte[] list = authority.revoke(List.of(revoked.certificate()), Instant.now(), Material.YEAR);
    var server =
        TlsContexts.open(
            Material.settings(
                material.write("server", authority.issue(Material.member("127.0.0.1"))),
                trusted,
                Optional.of(material.write("ca.crl", list)),
                new TlsSettings.Allowed(List.of("app"), List.of(), true)),
            List.of());
    var expired = Material.client("app").validFrom(Instant.EPOCH, Instant.EPOCH.plusSeconds(1));

    assertThat(alert(server, Material.authority("other").issue(Material.client("app"))))
        .contains("ALERT_UNKNOWN_CA");
    assertThat(alert(server, authority.issue(Material.client("other"))))
        .contains("ALERT_BAD_CERTIFICATE");
    assertThat(alert(server, authority.issue(expired))).contains("ALERT_CERTIFICATE_EXPIRED");
    assertThat(alert(server, revoked)).contains("ALERT_CERTIFICATE_REVOKED");
  }

  private String alert(TlsContexts server, KeyedCertificate presented) throws Exception {
    var client = member(new Material(directory).write("client", presented));
    try (var handshake = HandshakeInMemory.between(client, server)) {
      return handshake.clientFault();
    }
  }

  @ParameterizedTest
  @CsvSource({"EC-256,TLSv1.2", "EC-256,TLSv1.3", "EC-521,TLSv1.2", "EC-521,TLSv1.3"})
  void resumedSessionLastsOnlyAsLongAsItsChain(String ownKey, String protocol) throws Exception {
    ordinary = direct(Draft.leaf(ownKey)).write(directory.resolve("ordinary"));
    middle.until = Instant.now().plusSeconds(3_600);
    indirect().write(directory);
    var clock = new AtomicReference<>(Instant.now());
    var settings = Material.settings(ordinary, directory.resolve("ca.crt"));
    var member = TlsContexts.open(settings, List.of(), HostLookup.SYSTEM, clock::get);
    var client = indirect().client(protocol);

    for (boolean isValid : List.of(true, true, false)) {
      clock.set(isValid ? clock.get() : middle.until.plusSeconds(1));
      try (var handshake = new HandshakeInMemory(client, "a", member.listening(), "127.0.0.1")) {
        assertThat(handshake.isDone()).as(handshake.serverFault()).isEqualTo(isValid);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"EC-256,TLSv1.2", "EC-256,TLSv1.3", "EC-521,TLSv1.2", "EC-521,TLSv1.3"})
  void resumedPeerSessionMustFitItsNewAddress(String ownKey, String protocol) throws Exception {
    ordinary = direct(Draft.leaf(ownKey)).write(directory.resolve("ordinary"));
    var chain = direct(leaf.with(Draft.NAMES, false, Draft.names("IP:127.0.0.1", "IP:127.0.0.2")));
    chain.write(directory);
    var peers = new TlsSettings.Allowed(List.of(), List.of(), false);
    var member =
        TlsContexts.open(
            Material.settings(ordinary, directory.resolve("ca.crt"), Optional.empty(), peers),
            List.of());
    var client = chain.client(protocol);

    for (String remote : List.of("127.0.0.1", "127.0.0.1", "127.0.0.2", "127.0.0.3")) {
      try (var handshake = new HandshakeInMemory(client, "a", member.listening(), remote)) {
        assertThat(handshake.isDone())
            .as(remote + handshake.serverFault())
            .isEqualTo(!remote.equals("127.0.0.3"));
      }
    }
  }

  @Test
  void onlyTheAddressThatNeedsItLeavesBoringSsl() throws Exception {
    assumeTrue(OpenSsl.isAvailable(), "there is only one engine");
    var chain = direct(Draft.leaf("EC-521"));
    chain.write(directory);
    var member = member(ordinary);
    assertThat(chain.verdictOfListener(member, TLS_13)).isEqualTo(OK);
    Files.writeString(directory.resolve("ca.crt"), ChainCase.pem(List.of(root.selfSigned())));
    assertThat(member.refresh()).isTrue();

    try (var again =
        new HandshakeInMemory(chain.client(TLS_13), "127.0.0.1", member.listening(), "127.0.0.1")) {
      assertThat(again.isDone()).isTrue();
    }
    assertThat(member.listening().newHandler(ByteBufAllocator.DEFAULT, "127.0.0.2", 1).engine())
        .isInstanceOf(OpenSslEngine.class);
  }
}
