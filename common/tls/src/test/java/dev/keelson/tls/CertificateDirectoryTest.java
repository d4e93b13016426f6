package dev.keelson.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateDirectoryTest {
  @TempDir private Path scratch;

  @Test
  void whatItHasSignedIsVerifiedByItsAuthority() throws Exception {
    var certificates = open();
    var authority = read(certificates.authority());

    for (var files :
        List.of(certificates.member("m1", List.of("127.0.0.1")), certificates.client())) {
      var own = KeyedCertificate.read(source(files.certificate()), source(files.key()));
      own.certificate().verify(authority.getPublicKey());
    }
  }

  @Test
  void aSecondStartFindsTheSame() throws Exception {
    var first = open();
    byte[] authority = Files.readAllBytes(first.authority());
    byte[] member = Files.readAllBytes(first.member("m1", List.of("m1")).certificate());

    var second = open();

    assertThat(second.authority()).hasBinaryContent(authority);
    assertThat(second.member("m1", List.of("m1")).certificate()).hasBinaryContent(member);
    second.member("m2", List.of("m2"));
    read(second.member("m2", List.of()).certificate())
        .verify(read(first.authority()).getPublicKey());
  }

  @Test
  void anAuthorityThatCannotBeReadIsNamedAndLeftAsItIs() throws IOException, TlsException {
    Path authority = open().authority();
    Files.writeString(authority, "something else");

    assertThatThrownBy(this::open)
        .isInstanceOf(TlsException.class)
        .hasMessageContaining(authority.toString());
    assertThat(authority).hasContent("something else");
  }

  private CertificateDirectory open() throws IOException, TlsException {
    return CertificateDirectory.open(scratch.resolve("tls"), Instant.now());
  }

  private static SourceFile source(Path file) throws TlsException {
    return SourceFile.read(file);
  }

  private static java.security.cert.X509Certificate read(Path file) throws TlsException {
    return Certificates.read(source(file)).get(0);
  }
}
