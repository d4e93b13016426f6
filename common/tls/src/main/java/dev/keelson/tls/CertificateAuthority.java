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
 * A small authority that signs certificates for members and clients: for clusters on one machine
 * and for tests, where there is no other.
 */
public final class CertificateAuthority {
  private final KeyedCertificate own;

  private CertificateAuthority(KeyedCertificate own) {
    this.own = own;
  }

  /** A new one. */
  public static CertificateAuthority create(String commonName, Instant now, Duration validity) {
    return create(CertificateProfile.client(commonName, now, validity).with(Set.of()));
  }

  /** A new one with the name, time and kind of key of this profile. */
  public static CertificateAuthority create(CertificateProfile profile) {
    var keys = profile.key().generate();
    var certificate =
        CertificateWriter.certificate(
            profile, keys.getPublic(), Optional.empty(), keys.getPrivate(), true);
    return new CertificateAuthority(new KeyedCertificate(keys.getPrivate(), List.of(certificate)));
  }

  /** One that was written before. */
  public static CertificateAuthority read(CertificateFiles files) throws TlsException {
    return new CertificateAuthority(
        KeyedCertificate.read(SourceFile.read(files.certificate()), SourceFile.read(files.key())));
  }

  /** Writes its certificate and its key. */
  public void write(CertificateFiles files) throws IOException {
    own.write(files);
  }

  /** By which others verify what it has signed. */
  public X509Certificate certificate() {
    return own.certificate();
  }

  /** Makes a key, and signs a certificate for it. */
  public KeyedCertificate issue(CertificateProfile profile) {
    var keys = profile.key().generate();
    var certificate =
        CertificateWriter.certificate(
            profile, keys.getPublic(), Optional.of(own.certificate()), own.key(), false);
    return new KeyedCertificate(keys.getPrivate(), List.of(certificate));
  }

  /** A list, in DER, of certificates that are valid no more though they have not ended. */
  public byte[] revoke(List<X509Certificate> certificates, Instant now, Duration validity) {
    return CertificateWriter.revocations(
        certificates, own.certificate(), own.key(), now, now.plus(validity));
  }

  /** Writes certificates of authorities into one file, so that all of them are trusted. */
  public static void writeBundle(Path file, List<CertificateAuthority> authorities)
      throws IOException {
    KeyedCertificate.writeCertificates(
        file, authorities.stream().map(CertificateAuthority::certificate).toList());
  }
}
