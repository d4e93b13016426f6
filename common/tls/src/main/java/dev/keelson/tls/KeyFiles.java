package dev.keelson.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.spec.X509EncodedKeySpec;

/**
 * Parses RSA, EC and EdDSA keys from the content of PEM or DER files, with the same rules as for
 * TLS keys.
 */
public final class KeyFiles {
  private KeyFiles() {}

  /**
   * Returns the first private key in a file, which may be in PKCS #1, SEC 1 or PKCS #8 format.
   *
   * @param name the file name to use in error messages
   * @throws TlsException if the file has no private key, or the key is encrypted or invalid
   */
  public static PrivateKey privateKey(String name, byte[] content) throws TlsException {
    return PrivateKeys.read(new SourceFile(Path.of(name), content));
  }

  /**
   * Returns the first public key in a file, which may be an X.509 public key, a PKCS #1 public key
   * or a certificate.
   *
   * @param name the file name to use in error messages
   * @throws TlsException if the file has no public key, or the key is invalid
   */
  public static PublicKey publicKey(String name, byte[] content) throws TlsException {
    var file = new SourceFile(Path.of(name), content);
    var part =
        PemFile.findKey(file, label -> label.endsWith("PUBLIC KEY") || label.equals("CERTIFICATE"))
            .orElseThrow(() -> file.fault("no public key or certificate found"));
    try {
      return publicKey(file, part);
    } catch (IOException | GeneralSecurityException | IndexOutOfBoundsException e) {
      throw file.fault("invalid public key: " + e.getMessage(), e);
    }
  }

  private static PublicKey publicKey(SourceFile file, PemPart part)
      throws TlsException, IOException, GeneralSecurityException {
    byte[] der = part.content();
    // A certificate has three elements, and a public key has two.
    if (part.label().equals("CERTIFICATE") || DerElement.of(der).children().size() == 3) {
      return CertificateFactory.getInstance("X.509")
          .generateCertificate(new ByteArrayInputStream(der))
          .getPublicKey();
    }
    if (DerElement.of(der).children().get(0).tag() == DerElement.INTEGER) { // PKCS #1
      der = Der.sequence(Der.sequence(PrivateKeys.RSA, Der.nothing()), Der.bits(der));
    }
    byte[] algorithm = DerElement.of(der).children().get(0).encoded();
    return PrivateKeys.factory(file, algorithm).generatePublic(new X509EncodedKeySpec(der));
  }
}
