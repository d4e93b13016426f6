package dev.keelson.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.tls.CertificateProfile.Usage;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which servers a short program trusts at once; {@code false} leaves it to the JDK. */
class PlainTrustTest {
  private static final PlainTrust.Server NODE = new PlainTrust.Server("node-1.example", false);

  private final KeyedCertificate authority = authority("ca", Optional.empty());

  private static KeyedCertificate authority(String name, Optional<KeyedCertificate> issuer) {
    return signed(Material.client(name).with(Set.of()), issuer, true);
  }

  private static KeyedCertificate signed(
      CertificateProfile profile, Optional<KeyedCertificate> issuer, boolean isAuthority) {
    var keys = profile.key().generate();
    var certificate =
        CertificateWriter.certificate(
            profile,
            keys.getPublic(),
            issuer.map(KeyedCertificate::certificate),
            issuer.map(KeyedCertificate::key).orElse(keys.getPrivate()),
            isAuthority);
    return new KeyedCertificate(keys.getPrivate(), List.of(certificate));
  }

  private KeyedCertificate member(CertificateProfile profile) {
    return signed(profile, Optional.of(authority), false);
  }

  private boolean trusts(PlainTrust.Server server, KeyedCertificate... shown)
      throws CertificateEncodingException {
    var chain = new byte[shown.length][];
    for (int i = 0; i < chain.length; i++) {
      chain[i] = shown[i].certificate().getEncoded();
    }
    try {
      new PlainTrust(List.of(authority.certificate()), server).check(chain);
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  @ParameterizedTest
  @EnumSource(KeyKind.class)
  void aMemberOfTheAuthorityIsTrusted(KeyKind kind) throws Exception {
    var member = member(Material.member("node-1.example").with(kind));

    assertThat(trusts(NODE, member)).isTrue();
    assertThat(trusts(NODE, member, authority)).isTrue();
  }

  @Test
  void anAuthorityBetweenBothMustBeShown() throws Exception {
    var between = authority("between", Optional.of(authority));
    var member = signed(Material.member("node-1.example"), Optional.of(between), false);

    assertThat(trusts(NODE, member, between)).isTrue();
    assertThat(trusts(NODE, member)).isFalse();
  }

  @Test
  void whoIsNoAuthoritySignsForNobody() throws Exception {
    var other = member(Material.member("node-2.example"));
    var member = signed(Material.member("node-1.example"), Optional.of(other), false);

    assertThat(trusts(NODE, member, other)).isFalse();
  }

  @Test
  void aNamesakeOfTheAuthorityIsNotTrusted() throws Exception {
    var namesake = authority("ca", Optional.empty());
    var member = signed(Material.member("node-1.example"), Optional.of(namesake), false);

    assertThat(trusts(NODE, member)).isFalse();
    assertThat(trusts(NODE, member, namesake)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "node-1.example, node-1.example, false, true",
    "Node-1.Example, node-1.example, false, true",
    "*.example, node-1.example, false, true",
    "*.example, a.node-1.example, false, false",
    "node-2.example, node-1.example, false, false",
    "10.0.0.1, 10.0.0.1, true, true",
    "::1, 0:0:0:0:0:0:0:1, true, true",
    "10.0.0.1, 10.0.0.2, true, false",
    "10.0.0.1, 10.0.0.1, false, false"
  })
  void theCertificateMustNameTheHost(
      String certified, String dialled, boolean isAddress, boolean trusted) throws Exception {
    var server = new PlainTrust.Server(dialled, isAddress);

    assertThat(trusts(server, member(Material.member(certified)))).isEqualTo(trusted);
  }

  @Test
  void theCertificateMustBeValidNowAndForAServer() throws Exception {
    var profile = Material.member("node-1.example");
    var now = Instant.now();

    assertThat(
            trusts(NODE, member(profile.validFrom(now.minus(Material.YEAR), now.minusSeconds(60)))))
        .isFalse();
    assertThat(
            trusts(NODE, member(profile.validFrom(now.plusSeconds(60), now.plus(Material.YEAR)))))
        .isFalse();
    assertThat(trusts(NODE, member(profile.with(Set.of(Usage.CLIENT))))).isFalse();
  }
}
