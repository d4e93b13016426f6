package dev.keelson.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Reads private keys in all forms that OpenSSL and Go write: PKCS #1 for RSA, SEC 1 for EC, and
 * PKCS #8, the only one that Java knows. The others are wrapped into it; which one it is shows in
 * the content, as Go has it, and not in the label.
 */
final class PrivateKeys {
  static final byte[] RSA = Der.oid("1.2.840.113549.1.1.1");
  private static final byte[] EC = Der.oid("1.2.840.10045.2.1");

  /** By the object identifier in PKCS #8: the names of Java's key factories. */
  private static final Map<String, byte[]> ALGORITHMS =
      Map.of(
          "RSA", RSA,
          "RSASSA-PSS", Der.oid("1.2.840.113549.1.1.10"),
          "EC", EC,
          "Ed25519", Der.oid("1.3.101.112"),
          "Ed448", Der.oid("1.3.101.113"));

  private PrivateKeys() {}

  /** The first private key of a file, which may hold certificates too. */
  static PrivateKey read(SourceFile file) throws TlsException {
    var part = PemFile.findKey(file, label -> label.endsWith("PRIVATE KEY"));
    return read(file, part.orElseThrow(() -> file.fault("no private key found")));
  }

  private static PrivateKey read(SourceFile file, PemPart part) throws TlsException {
    if (part.isEncrypted()) {
      throw encrypted(file);
    }
    try {
      var key = DerElement.of(part.content());
      var children = key.children();
      if (children.get(0).tag() == DerElement.SEQUENCE) {
        // The algorithm of the encryption, or a certificate in DER.
        throw children.size() == 2 ? encrypted(file) : file.fault("no private key found");
      }
      return read(file, key, children);
    } catch (IOException | IndexOutOfBoundsException e) {
      throw file.fault("the private key is corrupt: " + e.getMessage(), e);
    }
  }

  private static PrivateKey read(SourceFile file, DerElement key, List<DerElement> children)
      throws TlsException, IOException {
    return switch (children.get(1).tag()) {
      // Newer versions have the public key at the end, which older JDKs refuse.
      case DerElement.SEQUENCE -> make(file, children.get(1).encoded(), children.get(2).content());
      case DerElement.INTEGER -> make(file, Der.sequence(RSA, Der.nothing()), key.encoded());
      case DerElement.OCTET_STRING ->
          make(file, Der.sequence(EC, curve(file, children)), key.encoded());
      default -> throw file.fault("unsupported private key format");
    };
  }

  private static byte[] curve(SourceFile file, List<DerElement> children) throws TlsException {
    return children.stream()
        .filter(child -> child.tag() == DerElement.CONTEXT)
        .findFirst()
        .orElseThrow(() -> file.fault("the EC private key does not specify a named curve"))
        .content();
  }

  /**
   * Makes a key.
   *
   * @param algorithm its identifier, with parameters
   */
  private static PrivateKey make(SourceFile file, byte[] algorithm, byte[] key)
      throws TlsException, IOException {
    try {
      byte[] pkcs8 = Der.sequence(Der.integer(0), algorithm, Der.octets(key));
      return factory(file, algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (GeneralSecurityException e) {
      throw file.fault("invalid private key: " + e.getMessage(), e);
    }
  }

  /** Returns the key factory for a DER-encoded algorithm identifier. */
  static KeyFactory factory(SourceFile file, byte[] algorithm)
      throws TlsException, IOException, GeneralSecurityException {
    byte[] oid = DerElement.of(algorithm).children().get(0).encoded();
    return KeyFactory.getInstance(
        ALGORITHMS.entrySet().stream()
            .filter(entry -> Arrays.equals(entry.getValue(), oid))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElseThrow(
                () -> file.fault("unsupported key algorithm, expected RSA, EC or Ed25519")));
  }

  private static TlsException encrypted(SourceFile file) {
    return file.fault(
        "the private key is encrypted; decrypt it with: openssl pkey -in FILE -out NEW-FILE");
  }
}
