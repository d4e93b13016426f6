package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Certificates that are made here, as others see them. */
@Tag("safety")
class CertificateAuthorityTest {
  private static final Path OPENSSL = Path.of("/usr/bin/openssl");

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(KeyKind.class)
  void certificateSaysWhatWasAskedFor(KeyKind kind) throws Exception {
    var authority = Material.authority("Our CA");
    var asked =
        Material.member("node-1.example", "10.0.0.1", "::1")
            .with(kind)
            .validFrom(
                Instant.parse("2026-01-01T00:00:00Z"), Instant.parse("2051-01-01T00:00:00Z"));

    var issued = authority.issue(asked).certificate();

    issued.verify(authority.certificate().getPublicKey());
    assertThat(issued.getIssuerX500Principal()).hasToString("CN=Our CA");
    assertThat(CommonName.of(issued)).contains("member");
    assertThat(issued.getSubjectAlternativeNames())
        .containsExactly(
            List.of(2, "node-1.example"), List.of(7, "10.0.0.1"), List.of(7, "0:0:0:0:0:0:0:1"));
    assertThat(issued.getExtendedKeyUsage())
        .containsExactlyInAnyOrder("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    assertThat(issued.getNotBefore().toInstant()).isEqualTo(asked.from());
    assertThat(issued.getNotAfter().toInstant()).isEqualTo(asked.until());
    assertThat(issued.getBasicConstraints()).isNegative();
    assertThat(authority.certificate().getBasicConstraints()).isPositive();
  }

  @Test
  void writtenAuthorityGoesOn() throws Exception {
    var authority = Material.authority("ca");
    var files = new CertificateFiles(directory.resolve("ca.crt"), directory.resolve("ca.key"));
    authority.write(files);

    var again = CertificateAuthority.read(files);

    assertThat(again.certificate()).isEqualTo(authority.certificate());
    again
        .issue(Material.client("app"))
        .certificate()
        .verify(authority.certificate().getPublicKey());
    assertThat(Files.getPosixFilePermissions(files.key())).hasSize(2);
  }

  @Test
  void revocationListNamesTheRevoked() throws Exception {
    var authority = Material.authority("ca");
    var good = authority.issue(Material.client("good")).certificate();
    var bad = authority.issue(Material.client("bad")).certificate();

    var some = list(authority.revoke(List.of(bad), Instant.now(), Material.YEAR));
    var none = list(authority.revoke(List.of(), Instant.now(), Material.YEAR));

    some.verify(authority.certificate().getPublicKey());
    assertThat(some.isRevoked(bad)).isTrue();
    assertThat(some.isRevoked(good)).isFalse();
    assertThat(none.isRevoked(bad)).isFalse();
  }

  private static X509CRL list(byte[] encoded) throws TlsException {
    return Certificates.readRevocations(new SourceFile(Path.of("ca.crl"), encoded)).get(0);
  }

  @Test
  void commonNameIsTheLastOfTheSubject() throws Exception {
    var authority = Material.authority("ca");
    assertThat(CommonName.of(authority.issue(Material.client("Zoë, O=x")).certificate()))
        .isEqualTo(Optional.of("Zoë, O=x"));
  }

  /** Another library's judgement of what is written here, and its keys read here. */
  @Test
  @Tag("full")
  void opensslAgrees() throws Exception {
    assumeTrue(Files.isExecutable(OPENSSL), "needs " + OPENSSL + ": Debian's package openssl");
    var authority = Material.authority("ca");
    Material material = new Material(directory);
    material.bundle("ca.crt", authority);
    var revoked = authority.issue(Material.client("revoked"));
    material.write("revoked", revoked);
    byte[] list = authority.revoke(List.of(revoked.certificate()), Instant.now(), Material.YEAR);
    material.write("ca.crl", list);
    openssl("crl -inform DER -in ca.crl -out ca.pem.crl");
    for (var kind : KeyKind.values()) {
      material.write(kind.name(), authority.issue(Material.member("localhost").with(kind)));
      String check = "-x509_strict -CAfile ca.crt -CRLfile ca.pem.crl -crl_check ";
      assertThat(openssl("verify -purpose sslserver " + check + kind.name() + ".crt"))
          .isEqualTo(kind.name() + ".crt: OK\n");
      assertThat(openssl("verify -purpose sslclient " + check + "revoked.crt"))
          .contains("certificate revoked");
    }
    openssl("genrsa -traditional -out rsa.key 2048");
    openssl("ecparam -name secp384r1 -genkey -out ec.key");
    openssl("genpkey -algorithm ed25519 -outform DER -out ed.key");
    for (String name : List.of("rsa.key", "ec.key", "ed.key")) {
      String subject = " -subj /CN=x -days 9 -out " + name + ".crt";
      openssl("req -x509 -key " + name + subject);
      var read =
          KeyedCertificate.read(
              SourceFile.read(directory.resolve(name + ".crt")),
              SourceFile.read(directory.resolve(name)));
      assertThat(CommonName.of(read.certificate())).contains("x");
    }
  }

  private String openssl(String arguments) throws Exception {
    var command = new ArrayList<>(List.of(OPENSSL.toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    var process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    var said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    return said;
  }
}
