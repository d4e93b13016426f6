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
      throw file.fault("no certificate found");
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
              ? "no certificate found"
              : "the certificate at line " + part.line() + " is corrupt",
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
          throw file.fault("the certificate revocation list is corrupt", e);
        }
      }
    }
    if (lists.isEmpty()) {
      throw file.fault("no certificate revocation list found");
    }
    return List.copyOf(lists);
  }

  private static CertificateFactory factory() {
    try {
      return CertificateFactory.getInstance("X.509");
    } catch (CertificateException e) {
      throw new IllegalStateException("the JDK does not support X.509 certificates", e);
    }
  }
}
