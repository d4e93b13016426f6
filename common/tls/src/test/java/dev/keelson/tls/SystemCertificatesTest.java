package dev.keelson.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemCertificatesTest {
  private final byte[] one = Draft.ca("one").selfSigned();
  private final byte[] two = Draft.ca("two").selfSigned();
  @TempDir private Path directory;

  private Map<String, String> environment() throws Exception {
    String corrupt = "-----BEGIN CERTIFICATE-----\nA\n-----END CERTIFICATE-----\n\0\n";
    var file = Files.writeString(directory.resolve("file"), corrupt + ChainCase.pem(List.of(one)));
    var certs = Files.createDirectory(directory.resolve("certs"));
    Files.writeString(certs.resolve("two.pem"), ChainCase.pem(List.of(two)));
    Files.createSymbolicLink(certs.resolve("1234.0"), Path.of("two.pem"));
    Files.createSymbolicLink(certs.resolve("dangling"), directory.resolve("missing"));
    return Map.of(
        "SSL_CERT_FILE", file.toString(), "SSL_CERT_DIR", directory + "/missing::" + certs);
  }

  @Test
  void variablesReplaceEveryOtherSource() throws Exception {
    assertThat(SystemCertificates.load(environment(), false)).containsExactly(one, two);
  }

  @Test
  void variablesThatNameNothingTrustNothing() {
    String missing = directory.resolve("missing").toString();

    assertThat(
            SystemCertificates.load(
                Map.of("SSL_CERT_FILE", missing, "SSL_CERT_DIR", missing), false))
        .isEmpty();
  }

  @Test
  void trustStoreContainsTheCertificatesOfTheFileAndTheDirectories() throws Exception {
    var store = TrustStores.ofSystem(environment());

    for (byte[] der : List.of(one, two)) {
      var certificate = Certificates.read(new SourceFile(directory, der)).get(0);
      assertThat(store.getCertificateAlias(certificate)).isNotNull();
    }
  }
}
