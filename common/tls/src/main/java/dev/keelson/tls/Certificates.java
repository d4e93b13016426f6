package dev.keelson.tls;

import java.io.ByteArrayInputStream;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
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

  /** Reads a file of CA certificates, of which at least one must be usable. */
  static List<X509Certificate> readAuthorities(SourceFile file) throws TlsException {
    var usable = new ArrayList<X509Certificate>();
    String problem = "";
    for (var certificate : read(file)) {
      try {
        ParsedCertificate.of(certificate);
        usable.add(certificate);
      } catch (CertificateParsingException e) {
        problem = e.getMessage();
      }
    }
    if (usable.isEmpty()) {
      throw file.fault("the CA certificate is invalid: " + problem);
    }
    return List.copyOf(usable);
  }

  private static X509Certificate certificate(SourceFile file, PemPart part) throws TlsException {
    try {
      return (X509Certificate)
          factory().generateCertificate(new ByteArrayInputStream(part.content()));
    } catch (CertificateException e) {
      return rejectedByJdk(file, part);
    }
  }

  private static X509Certificate rejectedByJdk(SourceFile file, PemPart part) throws TlsException {
    try {
      var certificate = ParsedCertificate.of(part.content());
      HandshakeParser.install(); // The remote side probably has such a certificate too.
      return certificate;
    } catch (CertificateParsingException e) {
      throw file.fault(
          part.isDer()
              ? "no certificate found"
              : "the certificate at line " + part.line() + " is corrupt: " + e.getMessage(),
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

  static CertificateFactory factory() {
    try {
      return CertificateFactory.getInstance("X.509");
    } catch (CertificateException e) {
      throw new IllegalStateException("the JDK does not support X.509 certificates", e);
    }
  }
}
