package dev.keelson.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;

/** The key types for generated certificates, each with its signature algorithm. */
public enum KeyKind {
  /** ECDSA with the P-256 curve, which all common TLS libraries support. */
  EC("EC", 256, "SHA256withECDSA", "1.2.840.10045.4.3.2"),
  RSA("RSA", 2048, "SHA256withRSA", "1.2.840.113549.1.1.11"),
  ED25519("Ed25519", 255, "Ed25519", "1.3.101.112");

  private final String algorithm;
  private final int bits;
  private final String signature;
  private final String identifier;

  KeyKind(String algorithm, int bits, String signature, String identifier) {
    this.algorithm = algorithm;
    this.bits = bits;
    this.signature = signature;
    this.identifier = identifier;
  }

  static KeyKind of(PrivateKey key) {
    return switch (key.getAlgorithm()) {
      case "RSA" -> RSA;
      case "EC" -> EC;
      default -> ED25519;
    };
  }

  KeyPair generate() {
    try {
      var generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(bits);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("failed to generate a key pair", e);
    }
  }

  /** What is to be signed, with its signature: a certificate or a revocation list. */
  byte[] sign(byte[] content, PrivateKey key) {
    try {
      var signer = Signature.getInstance(signature);
      signer.initSign(key);
      signer.update(content);
      return Der.sequence(content, identifier(), Der.bits(signer.sign()));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("failed to sign with the private key", e);
    }
  }

  /** Names the signature algorithm in certificates. That of RSA has parameters, which are empty. */
  byte[] identifier() {
    byte[] algorithmOid = Der.oid(identifier);
    return this == RSA ? Der.sequence(algorithmOid, Der.nothing()) : Der.sequence(algorithmOid);
  }
}
