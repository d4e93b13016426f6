package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("full")
class KeyFilesTest {
  /** The DER bytes, and the ways in which editors, variables and templates store them as PEM. */
  private static List<byte[]> files(String label, byte[] der) {
    String pem = KeyedCertificate.pem(label, der);
    var files = new ArrayList<>(List.of(der));
    for (String text :
        List.of(
            pem,
            "\uFEFF" + pem.replace("\n", "\r\n"),
            pem.replace("\n", " "),
            pem.replace("\n", ""),
            "key: \"" + pem.strip() + "\"",
            pem + "\0\0",
            pem + "-----BEGIN CERTIFICATE-----\nQUJD")) {
      files.add(text.getBytes(UTF_8));
    }
    return files;
  }

  @ParameterizedTest
  @EnumSource(KeyKind.class)
  void keysAreFoundInEveryLayout(KeyKind kind) throws Exception {
    var issued = Material.authority("ca").issue(Material.client("user").with(kind));
    var publicKey = issued.certificate().getPublicKey();

    for (byte[] file : files("PRIVATE KEY", issued.key().getEncoded())) {
      assertThat(KeyFiles.privateKey("key", file)).isEqualTo(issued.key());
    }
    for (byte[] file : files("PUBLIC KEY", publicKey.getEncoded())) {
      assertThat(KeyFiles.publicKey("key", file)).isEqualTo(publicKey);
    }
    for (byte[] file : files("CERTIFICATE", issued.certificate().getEncoded())) {
      assertThat(KeyFiles.publicKey("key", file)).isEqualTo(publicKey);
    }
  }

  @Test
  void missingOrInvalidPublicKeyIsReported() {
    byte[] secret = KeyKind.EC.generate().getPrivate().getEncoded();

    assertThatThrownBy(() -> KeyFiles.publicKey("key", files("PRIVATE KEY", secret).get(1)))
        .hasMessage("key: no public key or certificate found");
    for (byte[] der : List.of(secret, Der.sequence(), Der.sequence(Der.sequence()))) {
      assertThatThrownBy(() -> KeyFiles.publicKey("key", der))
          .isInstanceOf(TlsException.class)
          .hasMessageStartingWith("key: invalid public key");
    }
  }
}
