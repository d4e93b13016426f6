package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Writes certificates and revocation lists (RFC 5280). */
final class CertificateWriter {
  private static final int SERIAL_BITS = 127;
  private static final int KEY_ID_BYTES = 20;

  // Tags that mean something by their place alone.
  private static final int VERSION = 0xa0;
  private static final int EXTENSIONS = 0xa3;
  private static final int LIST_EXTENSIONS = 0xa0;
  private static final int AUTHORITY_KEY_ID = 0x80;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;

  // Bits of the key usage, from the left.
  private static final int DIGITAL_SIGNATURE = 0x80;
  private static final int KEY_ENCIPHERMENT = 0x20;
  private static final int SIGNS_CERTIFICATES_AND_LISTS = 0x06;

  private CertificateWriter() {}

  /** The subject of a common name alone. */
  static byte[] name(String commonName) {
    return Der.sequence(Der.set(Der.sequence(CommonName.IDENTIFIER, Der.text(commonName))));
  }

  /**
   * Signs a certificate.
   *
   * @param issuer the authority's; empty for a certificate that signs itself
   * @param isAuthority whether it may sign others
   */
  static X509Certificate certificate(
      CertificateProfile profile,
      PublicKey key,
      Optional<X509Certificate> issuer,
      PrivateKey issuerKey,
      boolean isAuthority) {
    byte[] subject = name(profile.commonName());
    var signer = KeyKind.of(issuerKey);
    byte[] content =
        Der.sequence(
            Der.element(VERSION, Der.integer(2)),
            Der.integer(new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(0)),
            signer.identifier(),
            issuer.map(one -> one.getSubjectX500Principal().getEncoded()).orElse(subject),
            Der.sequence(Der.time(profile.from()), Der.time(profile.until())),
            subject,
            key.getEncoded(),
            Der.element(
                EXTENSIONS,
                Der.sequence(
                    extensions(
                        profile,
                        key,
                        issuer.map(X509Certificate::getPublicKey).orElse(key),
                        isAuthority))));
    return parse(signer.sign(content, issuerKey));
  }

  private static List<byte[]> extensions(
      CertificateProfile profile, PublicKey key, PublicKey issuerKey, boolean isAuthority) {
    int usage =
        DIGITAL_SIGNATURE
            | (isAuthority ? SIGNS_CERTIFICATES_AND_LISTS : 0)
            | (profile.key() == KeyKind.RSA ? KEY_ENCIPHERMENT : 0);
    var extensions = new ArrayList<byte[]>();
    extensions.add(critical("2.5.29.19", isAuthority ? Der.sequence(Der.yes()) : Der.sequence()));
    extensions.add(critical("2.5.29.15", Der.flags(usage)));
    extensions.add(extension("2.5.29.14", Der.octets(keyId(key))));
    extensions.add(
        extension("2.5.29.35", Der.sequence(Der.element(AUTHORITY_KEY_ID, keyId(issuerKey)))));
    if (!profile.usages().isEmpty()) {
      extensions.add(
          extension(
              "2.5.29.37",
              Der.sequence(
                  profile.usages().stream().map(one -> Der.oid(one.identifier())).toList())));
    }
    if (!profile.hosts().isEmpty()) {
      extensions.add(
          extension(
              "2.5.29.17",
              Der.sequence(profile.hosts().stream().map(CertificateWriter::host).toList())));
    }
    return extensions;
  }

  private static byte[] extension(String identifier, byte[] value) {
    return Der.sequence(Der.oid(identifier), Der.octets(value));
  }

  private static byte[] critical(String identifier, byte[] value) {
    return Der.sequence(Der.oid(identifier), Der.yes(), Der.octets(value));
  }

  private static byte[] host(String host) {
    return CertifiedHosts.address(host)
        .map(address -> Der.element(IP_ADDRESS, address))
        .orElseGet(() -> Der.element(DNS_NAME, host.getBytes(US_ASCII)));
  }

  /** Tells authorities of one name apart, as they are when one takes the other's place. */
  private static byte[] keyId(PublicKey key) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
      return Arrays.copyOf(digest, KEY_ID_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not provide SHA-256", e);
    }
  }

  /** A revocation list in DER. */
  static byte[] revocations(
      List<X509Certificate> revoked,
      X509Certificate issuer,
      PrivateKey issuerKey,
      Instant now,
      Instant next) {
    var signer = KeyKind.of(issuerKey);
    var parts =
        new ArrayList<>(
            List.of(
                Der.integer(1),
                signer.identifier(),
                issuer.getSubjectX500Principal().getEncoded(),
                Der.time(now),
                Der.time(next)));
    if (!revoked.isEmpty()) {
      parts.add(
          Der.sequence(
              revoked.stream()
                  .map(one -> Der.sequence(Der.integer(one.getSerialNumber()), Der.time(now)))
                  .toList()));
    }
    byte[] number = extension("2.5.29.20", Der.integer(now.getEpochSecond()));
    parts.add(Der.element(LIST_EXTENSIONS, Der.sequence(number)));
    return signer.sign(Der.sequence(parts), issuerKey);
  }

  private static X509Certificate parse(byte[] encoded) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(encoded));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("failed to parse the generated certificate", e);
    }
  }
}
