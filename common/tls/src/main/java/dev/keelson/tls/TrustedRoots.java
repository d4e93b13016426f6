package dev.keelson.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The trusted certificates. They are loaded on first use, and only those that a chain names are
 * parsed, because a system has hundreds. This class is thread-safe.
 */
final class TrustedRoots {
  private final Supplier<List<byte[]>> source;
  private final List<X509Certificate> announced;
  private @Nullable Map<ByteBuffer, List<byte[]>> bySubject;

  private TrustedRoots(Supplier<List<byte[]>> source, List<X509Certificate> announced) {
    this.source = source;
    this.announced = announced;
  }

  static TrustedRoots of(List<X509Certificate> certificates) {
    return new TrustedRoots(() -> encoded(certificates), certificates);
  }

  /** See {@link SystemCertificates#load}. */
  static TrustedRoots ofSystem(Map<String, String> environment, boolean withRuntime) {
    return new TrustedRoots(() -> SystemCertificates.load(environment, withRuntime), List.of());
  }

  static List<byte[]> encoded(List<X509Certificate> certificates) {
    var encoded = new ArrayList<byte[]>();
    for (var certificate : certificates) {
      try {
        encoded.add(certificate.getEncoded());
      } catch (CertificateEncodingException e) {
        throw new IllegalStateException("failed to encode a CA certificate", e);
      }
    }
    return encoded;
  }

  /** Returns the CAs that a server names when it requests a client certificate. */
  List<X509Certificate> announced() {
    return announced;
  }

  /** Returns the certificates with this subject. Those that Go cannot parse are not trusted. */
  List<ParsedCertificate> named(DistinguishedName subject) {
    var found = new ArrayList<ParsedCertificate>();
    for (byte[] der : index().getOrDefault(subject.encoded(), List.of())) {
      try {
        found.add(ParsedCertificate.of(der));
      } catch (CertificateParsingException ignored) {
        // Another certificate with the same subject may be usable.
      }
    }
    return found.stream().distinct().toList();
  }

  private synchronized Map<ByteBuffer, List<byte[]>> index() {
    if (bySubject == null) {
      var index = new HashMap<ByteBuffer, List<byte[]>>();
      for (byte[] der : source.get()) {
        try {
          index.computeIfAbsent(subjectOf(der), subject -> new ArrayList<>()).add(der);
        } catch (IOException ignored) {
          // A corrupt entry of the system's store must not disable the others.
        }
      }
      bySubject = index;
    }
    return bySubject;
  }

  private static ByteBuffer subjectOf(byte[] der) throws IOException {
    var fields = new DerReader(der).sequence().sequence();
    fields.optional(DerElement.CONTEXT);
    for (int skipped = 0; skipped < 4; skipped++) { // serial number, algorithm, issuer, validity
      fields.next();
    }
    return ByteBuffer.wrap(fields.next().encoded());
  }
}
