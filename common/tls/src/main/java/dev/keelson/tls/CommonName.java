package dev.keelson.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Optional;

/**
 * Extracts the common name (CN) of a certificate's subject, which is the user name for client
 * certificate authentication.
 */
public final class CommonName {
  static final byte[] IDENTIFIER = Der.oid("2.5.4.3");

  private CommonName() {}

  /**
   * Returns the subject's common name, or an empty optional if it has none. If there are several,
   * returns the last, as Go does.
   */
  public static Optional<String> of(X509Certificate certificate) {
    try {
      return ParsedCertificate.of(certificate).subject().commonName();
    } catch (CertificateParsingException e) {
      return Optional.empty(); // The verifier accepts no such certificate.
    }
  }
}
