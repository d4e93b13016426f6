package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keys in every form that they come in. */
@Tag("full")
class PrivateKeysTest {
  private static final Path PATH = Path.of("server.key");

  private static PrivateKey read(byte[] content) throws TlsException {
    return PrivateKeys.read(new SourceFile(PATH, content));
  }

  private static byte[] pem(String label, byte[] content) {
    return KeyedCertificate.pem(label, content).getBytes(US_ASCII);
  }

  private static List<DerElement> partsOf(PrivateKey key) throws IOException {
    return DerElement.of(key.getEncoded()).children();
  }

  @ParameterizedTest
  @EnumSource(KeyKind.class)
  void pkcs8IsReadInPemAndDer(KeyKind kind) throws Exception {
    var key = kind.generate().getPrivate();

    assertThat(read(pem("PRIVATE KEY", key.getEncoded()))).isEqualTo(key);
    assertThat(read(key.getEncoded())).isEqualTo(key);
  }

  @Test
  void keysOfRsaAloneAreRead() throws Exception {
    var key = KeyKind.RSA.generate().getPrivate();
    byte[] pkcs1 = partsOf(key).get(2).content();

    assertThat(read(pem("RSA PRIVATE KEY", pkcs1))).isEqualTo(key);
    assertThat(read(pkcs1)).isEqualTo(key);
  }

  /** As {@code openssl ecparam -genkey} writes it: first the curve, then the key with it. */
  @Test
  void keysOfCurvesAloneAreRead() throws Exception {
    var key = KeyKind.EC.generate().getPrivate();
    byte[] curve = partsOf(key).get(1).children().get(1).encoded();
    byte[] secret = DerElement.of(partsOf(key).get(2).content()).children().get(1).encoded();
    byte[] sec1 = Der.sequence(Der.integer(1), secret, Der.element(DerElement.CONTEXT, curve));
    var text = new String(pem("EC PARAMETERS", curve), US_ASCII);

    var read = read((text + new String(pem("EC PRIVATE KEY", sec1), US_ASCII)).getBytes(US_ASCII));

    assertThat(((ECPrivateKey) read).getS()).isEqualTo(((ECPrivateKey) key).getS());
    assertThatThrownBy(() -> read(Der.sequence(Der.integer(1), secret)))
        .hasMessage("server.key: the EC private key does not specify a named curve");
  }

  /** The second version of PKCS #8 has the public key too. */
  @Test
  void keyWithItsPublicKeyIsRead() throws Exception {
    var key = KeyKind.ED25519.generate().getPrivate();
    var parts = partsOf(key);
    byte[] longer =
        Der.sequence(
            Der.integer(1),
            parts.get(1).encoded(),
            parts.get(2).encoded(),
            Der.element(0x81, new byte[33]));

    assertThat(read(pem("PRIVATE KEY", longer))).isEqualTo(key);
  }

  @Test
  void encryptedKeyIsRefusedWithTheWayOut() {
    byte[] pkcs8 = Der.sequence(Der.sequence(Der.oid("1.2.840.113549.1.5.13")), Der.octets(PROBE));
    String old =
        """
        -----BEGIN RSA PRIVATE KEY-----
        Proc-Type: 4,ENCRYPTED
        DEK-Info: AES-256-CBC,0011

        QUJD
        -----END RSA PRIVATE KEY-----
        """
            .replace("\n", "\r\n");

    for (byte[] content :
        List.of(pem("ENCRYPTED PRIVATE KEY", pkcs8), pkcs8, old.getBytes(US_ASCII))) {
      assertThatThrownBy(() -> read(content))
          .isInstanceOf(TlsException.class)
          .hasMessage(
              "server.key: the private key is encrypted; decrypt it with:"
                  + " openssl pkey -in FILE -out NEW-FILE");
    }
  }

  private static final byte[] PROBE = {1, 2, 3};

  @Test
  void whatIsNoKeyIsNamed() {
    var certificate = Material.authority("ca").certificate();

    assertThatThrownBy(() -> read(pem("CERTIFICATE", certificate.getEncoded())))
        .hasMessage("server.key: no private key found");
    assertThatThrownBy(() -> read(certificate.getEncoded()))
        .hasMessage("server.key: no private key found");
    assertThatThrownBy(() -> read(new byte[0])).hasMessage("server.key: no private key found");
    assertThatThrownBy(() -> read(pem("PRIVATE KEY", PROBE)))
        .hasMessageStartingWith("server.key: the private key is corrupt");
    byte[] unknown = Der.sequence(Der.oid("1.2.840.10040.4.1")); // DSA
    assertThatThrownBy(() -> read(Der.sequence(Der.integer(0), unknown, Der.octets(PROBE))))
        .hasMessage("server.key: unsupported key algorithm, expected RSA, EC or Ed25519");
  }
}
