package dev.keelson.server.state.auth;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;

/** The signature methods of signed tokens (AU32), implemented by the JDK. */
enum SignMethod {
  HS256("HS256", Family.HMAC, "HmacSHA256", 256),
  HS384("HS384", Family.HMAC, "HmacSHA384", 384),
  HS512("HS512", Family.HMAC, "HmacSHA512", 512),
  RS256("RS256", Family.RSA, "SHA256withRSA", 256),
  RS384("RS384", Family.RSA, "SHA384withRSA", 384),
  RS512("RS512", Family.RSA, "SHA512withRSA", 512),
  PS256("PS256", Family.PSS, "RSASSA-PSS", 256),
  PS384("PS384", Family.PSS, "RSASSA-PSS", 384),
  PS512("PS512", Family.PSS, "RSASSA-PSS", 512),
  ES256("ES256", Family.EC, "SHA256withECDSAinP1363Format", 256),
  ES384("ES384", Family.EC, "SHA384withECDSAinP1363Format", 384),
  ES512("ES512", Family.EC, "SHA512withECDSAinP1363Format", 521),
  EDDSA("EdDSA", Family.ED25519, "Ed25519", 256);

  /** The kinds of keys. */
  enum Family {
    HMAC(""),
    RSA("RSA"),
    PSS("RSA"),
    EC("EC"),
    ED25519("Ed25519");

    private final String keys;

    Family(String keys) {
      this.keys = keys;
    }

    /** The JDK's name of the key type. */
    String keys() {
      return keys;
    }
  }

  private final String text;
  private final Family family;
  private final String algorithm;
  private final int bits;

  /**
   * @param bits of the digest, or of the curve where there is one
   */
  SignMethod(String text, Family family, String algorithm, int bits) {
    this.text = text;
    this.family = family;
    this.algorithm = algorithm;
    this.bits = bits;
  }

  static Optional<SignMethod> named(String text) {
    return Arrays.stream(values()).filter(method -> method.text.equals(text)).findFirst();
  }

  /** The method's name in the header of a token. */
  String text() {
    return text;
  }

  Family family() {
    return family;
  }

  int bits() {
    return bits;
  }

  /** The JDK's name of the method. */
  String algorithm() {
    return algorithm;
  }

  byte[] sign(Key key, byte[] data) throws GeneralSecurityException {
    if (family == Family.HMAC) {
      return mac(key, data);
    }
    var signature = signature(bits / Byte.SIZE);
    signature.initSign((PrivateKey) key);
    signature.update(data);
    return signature.sign();
  }

  /** Whether the signature is valid; false also if it is malformed. */
  boolean verify(Key key, byte[] data, byte[] signed) {
    try {
      if (family == Family.HMAC) {
        return MessageDigest.isEqual(mac(key, data), signed);
      }
      if (family == Family.EC && signed.length != 2 * Math.ceilDiv(bits, Byte.SIZE)) {
        return false; // the JDK would restore missing leading zeros
      }
      var signature = signature(family == Family.PSS ? saltBytes((RSAPublicKey) key, signed) : 0);
      signature.initVerify((PublicKey) key);
      signature.update(data);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private byte[] mac(Key key, byte[] data) throws GeneralSecurityException {
    var mac = Mac.getInstance(algorithm);
    mac.init(key);
    return mac.doFinal(data);
  }

  /**
   * Reads the length of the salt from a PSS signature (RFC 8017, section 9.1), without verifying
   * anything. etcd accepts every length, but the JDK must be given one.
   */
  private int saltBytes(RSAPublicKey key, byte[] signed) throws GeneralSecurityException {
    // The message is the masked block, a hash and one byte. The block is zeros, 1 and the salt.
    var message = new BigInteger(1, signed).modPow(key.getPublicExponent(), key.getModulus());
    int blockBits = Math.max(0, key.getModulus().bitLength() - 1 - bits - Byte.SIZE);
    byte[] padded = message.setBit(key.getModulus().bitLength()).toByteArray();
    var digest = MessageDigest.getInstance("SHA-" + bits);
    int hashBytes = digest.getDigestLength();
    int blockBytes = Math.ceilDiv(blockBits, Byte.SIZE);
    var mask = ByteBuffer.allocate(blockBytes + hashBytes);
    for (int counter = 0; mask.position() < blockBytes; counter++) {
      digest.update(padded, padded.length - 1 - hashBytes, hashBytes);
      mask.put(digest.digest(ByteBuffer.allocate(Integer.BYTES).putInt(counter).array()));
    }
    var block =
        message.shiftRight(bits + Byte.SIZE).xor(new BigInteger(1, mask.array(), 0, blockBytes));
    return block.mod(BigInteger.ONE.shiftLeft(blockBits)).bitLength() / Byte.SIZE;
  }

  private Signature signature(int saltBytes) throws GeneralSecurityException {
    var signature = Signature.getInstance(algorithm);
    if (family == Family.PSS) {
      String digest = "SHA-" + bits;
      var mask = new MGF1ParameterSpec(digest);
      signature.setParameter(new PSSParameterSpec(digest, "MGF1", mask, saltBytes, 1));
    }
    return signature;
  }
}
