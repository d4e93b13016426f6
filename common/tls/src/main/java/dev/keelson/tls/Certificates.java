package dev.keelson.tls;

import java.io.ByteArrayInputStream;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Reads certificates and revocation lists. */
final class Certificates {
  private Certificates() {}

  /** All certificates of a file, at least one; other parts, such as a key, are passed over. */
  static List<X509Certificate> read(SourceFile file) throws TlsException {
    var certificates = new ArrayList<X509Certificate>();
    for (PemPart part : PemFile.parse(file)) {
      if (part.isDer() || part.label().equals("CERTIFICATE")) {
        certificates.add(certificate(file, part));
      }
    }
    if (certificates.isEmpty()) {
      throw file.fault("holds no certificate");
    }
    return List.copyOf(certificates);
  }

  private static X509Certificate certificate(SourceFile file, PemPart part) throws TlsException {
    try {
      return (X509Certificate)
          factory().generateCertificate(new ByteArrayInputStream(part.content()));
    } catch (CertificateException e) {
      throw file.fault(
          part.isDer()
              ? "holds no certificate"
              : "the certificate that begins in line " + part.line() + " is damaged",
          e);
    }
  }

  /** All revocation lists of a file, at least one. */
  static List<X509CRL> readRevocations(SourceFile file) throws TlsException {
    var lists = new ArrayList<X509CRL>();
    for (PemPart part : PemFile.parse(file)) {
      if (part.isDer() || part.label().equals("X509 CRL")) {
        try {
          lists.add((X509CRL) factory().generateCRL(new ByteArrayInputStream(part.content())));
        } catch (CRLException e) {
          throw file.fault("the revocation list is damaged", e);
        }
      }
    }
    if (lists.isEmpty()) {
      throw file.fault("holds no revocation list");
    }
    return List.copyOf(lists);
  }

  private static CertificateFactory factory() {
    try {
      return CertificateFactory.getInstance("X.509");
    } catch (CertificateException e) {
      throw new IllegalStateException("every JDK has it", e);
    }
  }
}
