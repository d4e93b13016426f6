package dev.keelson.tls;

import static dev.keelson.tls.DerReader.require;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** The public key of a certificate, and the signature algorithms that Go accepts for it. */
final class CertificateKey {
  static final String SUPPORTED =
      "RSA with 1024 to 8192 bits, ECDSA with P-256, P-384 or P-521, or Ed25519";

  private static final int MIN_RSA_BITS = 1024;
  private static final int MAX_RSA_BITS = 8192;
  private static final String ED25519 = "1.3.101.112";
  private static final String RSA_PSS = "1.2.840.113549.1.1.10";
  private static final String MGF1 = "1.2.840.113549.1.1.8";

  private static final Map<String, Integer> CURVE_BITS =
      Map.of(
          "1.3.132.0.33",
          224,
          "1.2.840.10045.3.1.7",
          256,
          "1.3.132.0.34",
          384,
          "1.3.132.0.35",
          521);

  /** SHA-1 and MD5 are absent on purpose. */
  private static final Map<String, String> SIGNATURES =
      Map.of(
          "1.2.840.113549.1.1.11", "SHA256withRSA",
          "1.2.840.113549.1.1.12", "SHA384withRSA",
          "1.2.840.113549.1.1.13", "SHA512withRSA",
          "1.2.840.10045.4.3.2", "SHA256withECDSA",
          "1.2.840.10045.4.3.3", "SHA384withECDSA",
          "1.2.840.10045.4.3.4", "SHA512withECDSA");

  private static final Map<String, Integer> HASH_BITS =
      Map.of(
          "2.16.840.1.101.3.4.2.1", 256,
          "2.16.840.1.101.3.4.2.2", 384,
          "2.16.840.1.101.3.4.2.3", 512);

  private final byte[] encoded;
  private final String algorithm;
  private final int bits;

  /** Empty for other algorithms, which are an error only if the key is needed. */
  private final Optional<PublicKey> key;

  CertificateKey(DerElement info) throws IOException {
    encoded = info.encoded();
    var fields = new DerReader(info.content());
    var identifier = fields.sequence();
    String oid = identifier.oid();
    byte[] content = fields.wholeBytes();
    switch (oid) {
      case "1.2.840.113549.1.1.1" -> {
        require(Arrays.equals(identifier.next().encoded(), Der.nothing()), "invalid RSA key");
        var numbers = new DerReader(content).sequence();
        var modulus = numbers.integer(DerElement.INTEGER);
        long exponent = numbers.number(DerElement.INTEGER);
        require(modulus.signum() > 0 && exponent > 0, "invalid RSA key");
        algorithm = exponent % 2 == 1 && exponent <= Integer.MAX_VALUE ? "RSA" : "";
        bits = modulus.bitLength();
      }
      case "1.2.840.10045.2.1" -> {
        algorithm = "EC";
        bits = CURVE_BITS.getOrDefault(identifier.oid(), 0);
        require(bits > 0, "unsupported elliptic curve, expected P-256, P-384 or P-521");
      }
      case ED25519 -> {
        require(!identifier.hasNext() && content.length == 32, "invalid Ed25519 key");
        algorithm = "Ed25519";
        bits = 255;
      }
      default -> {
        algorithm = "";
        bits = 0;
      }
    }
    key = decode();
  }

  private Optional<PublicKey> decode() throws IOException {
    if (algorithm.isEmpty() || (algorithm.equals("RSA") && (bits < MIN_RSA_BITS || isTooLarge()))) {
      return Optional.empty();
    }
    try {
      var decoded =
          KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(encoded));
      require(!(decoded instanceof ECPublicKey point) || isOnCurve(point), "invalid EC key");
      return Optional.of(decoded);
    } catch (GeneralSecurityException e) {
      throw new IOException("invalid " + algorithm + " key", e);
    }
  }

  private static boolean isOnCurve(ECPublicKey key) {
    var curve = key.getParams().getCurve();
    BigInteger prime = ((ECFieldFp) curve.getField()).getP();
    BigInteger x = key.getW().getAffineX();
    BigInteger y = key.getW().getAffineY();
    var right = x.pow(3).add(curve.getA().multiply(x)).add(curve.getB());
    return x.max(y).compareTo(prime) < 0 && y.pow(2).subtract(right).mod(prime).signum() == 0;
  }

  byte[] encoded() {
    return encoded;
  }

  Optional<PublicKey> key() {
    return key;
  }

  /** Whether verifying a signature would be too expensive to offer to unknown callers. */
  boolean isTooLarge() {
    return bits > MAX_RSA_BITS;
  }

  /** Whether the key can sign a TLS handshake. */
  boolean isSupported() {
    return key.isPresent() && bits != 224;
  }

  /**
   * Returns whether this key made a signature.
   *
   * @param identifier the content of the signature's algorithm identifier
   * @throws IOException if the algorithm is not accepted
   */
  boolean hasSigned(byte[] identifier, byte[] content, byte[] signature) throws IOException {
    try {
      var verifier = verifier(new DerReader(identifier));
      require(isSupported(), "the CA's key is not " + SUPPORTED);
      verifier.initVerify(key.orElseThrow());
      verifier.update(content);
      return verifier.verify(signature);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static Signature verifier(DerReader identifier)
      throws IOException, GeneralSecurityException {
    String oid = identifier.oid();
    if (oid.equals(ED25519) && !identifier.hasNext()) {
      return Signature.getInstance("Ed25519");
    }
    if (oid.equals(RSA_PSS)) {
      var verifier = Signature.getInstance("RSASSA-PSS");
      verifier.setParameter(pssParameters(identifier.sequence()));
      return verifier;
    }
    String name = SIGNATURES.get(oid);
    if (name == null) {
      throw new IOException("the algorithm is insecure (SHA-1, MD5) or unsupported: " + oid);
    }
    return Signature.getInstance(name);
  }

  private static PSSParameterSpec pssParameters(DerReader fields) throws IOException {
    int hash = hashBits(fields.enter(DerElement.CONTEXT).sequence());
    var mask = fields.enter(DerElement.CONTEXT + 1).sequence();
    require(
        hash > 0
            && mask.oid().equals(MGF1)
            && hashBits(mask.sequence()) == hash
            && fields.nextIs(DerElement.CONTEXT + 2)
            && fields.enter(DerElement.CONTEXT + 2).number(DerElement.INTEGER) == hash / 8
            && (!fields.hasNext()
                || fields.enter(DerElement.CONTEXT + 3).number(DerElement.INTEGER) == 1),
        "RSA-PSS needs SHA-256, SHA-384 or SHA-512, and a salt as long as the hash");
    String name = "SHA-" + hash;
    return new PSSParameterSpec(name, "MGF1", new MGF1ParameterSpec(name), hash / 8, 1);
  }

  private static int hashBits(DerReader identifier) throws IOException {
    int bits = HASH_BITS.getOrDefault(identifier.oid(), 0);
    return !identifier.hasNext() || Arrays.equals(identifier.next().encoded(), Der.nothing())
        ? bits
        : 0;
  }
}
