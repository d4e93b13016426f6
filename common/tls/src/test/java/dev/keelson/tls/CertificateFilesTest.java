package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates as editors, shells and other programs leave them. */
class CertificateFilesTest {
  private static final X509Certificate ONE = Material.authority("one").certificate();
  private static final X509Certificate TWO = Material.authority("two").certificate();

  private static String pem(X509Certificate certificate) throws Exception {
    return KeyedCertificate.pem("CERTIFICATE", certificate.getEncoded());
  }

  private static List<X509Certificate> read(byte[]... content) throws TlsException {
    var all = new ByteArrayOutputStream();
    for (byte[] part : content) {
      all.writeBytes(part);
    }
    return Certificates.read(new SourceFile(Path.of("ca.crt"), all.toByteArray()));
  }

  private static List<X509Certificate> read(String text) throws TlsException {
    return read(text.getBytes(US_ASCII));
  }

  @Test
  void filesOfAllSystemsAreRead() throws Exception {
    String text = pem(ONE) + pem(TWO);

    assertThat(read(text)).containsExactly(ONE, TWO);
    assertThat(read(text.replace("\n", "\r\n"))).containsExactly(ONE, TWO);
    assertThat(read(text.strip())).containsExactly(ONE, TWO);
    assertThat(read(text.replace("\n", " \n  "))).containsExactly(ONE, TWO);
    assertThat(read(new byte[] {(byte) 0xef, (byte) 0xbb, (byte) 0xbf}, text.getBytes(US_ASCII)))
        .containsExactly(ONE, TWO);
    assertThat(read(new byte[] {(byte) 0xff, (byte) 0xfe}, text.getBytes(UTF_16LE)))
        .containsExactly(ONE, TWO);
    assertThat(read(ONE.getEncoded())).containsExactly(ONE);
  }

  @Test
  void textBetweenCertificatesIsPassedOver() throws Exception {
    String text = "# Issuer: CN=one\nOne\n===\n" + pem(ONE) + "\n\nTwo\n===\n" + pem(TWO);

    assertThat(read(text)).containsExactly(ONE, TWO);
  }

  @Test
  void damageIsNamedWithItsLine() throws Exception {
    String one = pem(ONE);
    String two = pem(TWO);
    int lines = (int) one.lines().count();
    // Signatures differ in length.
    int all = lines + (int) two.lines().count();
    String cut = two.substring(0, two.indexOf('\n', 100) + 1);

    assertThatThrownBy(() -> read(one + "\0\0\0\n" + two))
        .isInstanceOf(TlsException.class)
        .hasMessage("ca.crt: line " + (lines + 1) + " contains binary data");
    assertThatThrownBy(() -> read(one + cut))
        .hasMessage("ca.crt: the CERTIFICATE at line " + (lines + 1) + " has no END marker");
    assertThatThrownBy(() -> read(one + cut + one))
        .hasMessage("ca.crt: the CERTIFICATE at line " + (lines + 1) + " has no END marker");
    assertThatThrownBy(() -> read(one + two.substring(1)))
        .hasMessage("ca.crt: line " + all + " has a PEM END marker without a BEGIN marker");
    assertThatThrownBy(() -> read(one + two.replaceFirst("\nM", "\n?")))
        .hasMessage("ca.crt: line " + (lines + 2) + " is not Base64");
    assertThatThrownBy(() -> read(one + two.replaceFirst("\nM", "\nN")))
        .hasMessage(
            "ca.crt: the certificate at line "
                + (lines + 1)
                + " is corrupt: missing or unexpected DER element");
  }

  @Test
  void whatHoldsNoCertificateIsNamed(@TempDir Path directory) {
    for (String text : List.of("", "hello\n", KeyedCertificate.pem("PRIVATE KEY", new byte[9]))) {
      assertThatThrownBy(() -> read(text)).hasMessage("ca.crt: no certificate found");
    }
    var missing = directory.resolve("none.crt");
    assertThatThrownBy(() -> SourceFile.read(missing)).hasMessage(missing + ": no such file");
    assertThatThrownBy(() -> SourceFile.read(directory)).hasMessage(directory + ": is a directory");
  }
}
