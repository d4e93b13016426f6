package dev.keelson.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets the JDK's TLS handshake receive certificates that only Go's rules accept, such as those with
 * empty names. The handshake parses them with the JVM's first X.509 factory before it calls the
 * verifier, so the only way to change that is a security provider. This one delegates everything to
 * the previous factory, and steps in only where that factory fails inside a TLS handshake.
 */
final class HandshakeParser extends CertificateFactorySpi {
  private static final String NAME = "KeelsonHandshakeParser";
  private static final String TYPE = "X.509";

  private final CertificateFactory standard;

  private HandshakeParser(CertificateFactory standard) {
    this.standard = standard;
  }

  /** Registers the provider for the whole JVM, unless it is already registered. */
  static synchronized void install() {
    if (Security.getProvider(NAME) == null) {
      Security.insertProviderAt(new Registration(Certificates.factory().getProvider()), 1);
    }
  }

  private static final class Registration extends Provider {
    private static final long serialVersionUID = 1;

    Registration(Provider previous) {
      super(NAME, "1", "Parses TLS certificates with empty names");
      putService(
          new Service(
              this, "CertificateFactory", TYPE, HandshakeParser.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) {
              try {
                return new HandshakeParser(CertificateFactory.getInstance(TYPE, previous));
              } catch (CertificateException e) {
                throw new IllegalStateException("the JDK does not support X.509 certificates", e);
              }
            }
          });
    }
  }

  @Override
  public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
    int length = in instanceof ByteArrayInputStream bytes ? bytes.available() : 0;
    try {
      return standard.generateCertificate(in);
    } catch (CertificateException e) {
      if (!(in instanceof ByteArrayInputStream bytes) || !isCalledByHandshake()) {
        throw e;
      }
      bytes.reset();
      bytes.skip((long) bytes.available() - length);
      return ParsedCertificate.of(bytes.readAllBytes());
    }
  }

  private static boolean isCalledByHandshake() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .limit(4)
                    .anyMatch(frame -> frame.getClassName().startsWith("sun.security.ssl.")));
  }

  @Override
  public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
      throws CertificateException {
    return standard.generateCertificates(in);
  }

  @Override
  public CRL engineGenerateCRL(InputStream in) throws CRLException {
    return standard.generateCRL(in);
  }

  @Override
  public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
    return standard.generateCRLs(in);
  }

  @Override
  public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
    return standard.generateCertPath(in);
  }

  @Override
  public CertPath engineGenerateCertPath(InputStream in, String encoding)
      throws CertificateException {
    return standard.generateCertPath(in, encoding);
  }

  @Override
  public CertPath engineGenerateCertPath(List<? extends Certificate> certificates)
      throws CertificateException {
    return standard.generateCertPath(certificates);
  }

  @Override
  public Iterator<String> engineGetCertPathEncodings() {
    return standard.getCertPathEncodings();
  }
}
