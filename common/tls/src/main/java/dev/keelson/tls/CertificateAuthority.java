package dev.keelson.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A minimal certificate authority (CA) that issues member and client certificates. It is intended
 * for tests and single-machine clusters that have no other CA.
 */
public final class CertificateAuthority {
  private final KeyedCertificate own;

  private CertificateAuthority(KeyedCertificate own) {
    this.own = own;
  }

  /** Returns a new CA with a self-signed certificate. */
  public static CertificateAuthority create(String commonName, Instant now, Duration validity) {
    return create(CertificateProfile.client(commonName, now, validity).with(Set.of()));
  }

  /** Returns a new CA with the common name, validity period and key type of the given profile. */
  public static CertificateAuthority create(CertificateProfile profile) {
    var keys = profile.key().generate();
    var certificate =
        CertificateWriter.certificate(
            profile, keys.getPublic(), Optional.empty(), keys.getPrivate(), true);
    return new CertificateAuthority(new KeyedCertificate(keys.getPrivate(), List.of(certificate)));
  }

  /**
   * Loads a CA from its certificate and key files.
   *
   * @throws TlsException if a file is unreadable or invalid, or the key does not match the
   *     certificate
   */
  public static CertificateAuthority read(CertificateFiles files) throws TlsException {
    return new CertificateAuthority(
        KeyedCertificate.read(SourceFile.read(files.certificate()), SourceFile.read(files.key())));
  }

  /** Writes the CA certificate and private key in PEM format. */
  public void write(CertificateFiles files) throws IOException {
    own.write(files);
  }

  /** Returns the CA certificate, which verifies the certificates that this CA issues. */
  public X509Certificate certificate() {
    return own.certificate();
  }

  /** Generates a key pair and issues a certificate for it. */
  public KeyedCertificate issue(CertificateProfile profile) {
    var keys = profile.key().generate();
    var certificate =
        CertificateWriter.certificate(
            profile, keys.getPublic(), Optional.of(own.certificate()), own.key(), false);
    return new KeyedCertificate(keys.getPrivate(), List.of(certificate));
  }

  /**
   * Returns a DER-encoded certificate revocation list (CRL) that revokes the given certificates.
   */
  public byte[] revoke(List<X509Certificate> certificates, Instant now, Duration validity) {
    return CertificateWriter.revocations(
        certificates, own.certificate(), own.key(), now, now.plus(validity));
  }

  /** Writes the certificates of the given CAs to one PEM file, for use as a CA bundle. */
  public static void writeBundle(Path file, List<CertificateAuthority> authorities)
      throws IOException {
    KeyedCertificate.writeCertificates(
        file, authorities.stream().map(CertificateAuthority::certificate).toList());
  }
}
