package dev.keelson.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Creates TLS client sockets with the JDK's TLS implementation, for short-lived programs. The
 * certificate files are read once. This class is thread-safe.
 */
public final class TlsSockets {
  private static final String[] PROTOCOLS = {"h2"};

  private final SSLSocketFactory factory;
  private final boolean verifies;

  private TlsSockets(SSLSocketFactory factory, boolean verifies) {
    this.factory = factory;
    this.verifies = verifies;
  }

  /**
   * Loads the certificate files.
   *
   * @param authorities the trusted CA certificates, or empty to use the system's
   * @param own the client certificate to present to servers
   * @param verifies whether to verify server certificates
   * @throws TlsException if a file cannot be used; the one-line message names the file and the
   *     problem
   */
  public static TlsSockets open(
      Optional<Path> authorities, Optional<CertificateFiles> own, boolean verifies)
      throws TlsException {
    Optional<KeyedCertificate> certificate = Optional.empty();
    if (own.isPresent()) {
      var files = own.get();
      certificate =
          Optional.of(
              KeyedCertificate.read(
                  SourceFile.read(files.certificate()), SourceFile.read(files.key())));
    }
    try {
      var trust = verifies ? trusted(authorities) : new TrustManager[] {new TrustingAll()};
      var context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {new OwnKeyManager(certificate)}, trust, null);
      return new TlsSockets(context.getSocketFactory(), verifies);
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException("failed to initialize TLS: " + e.getMessage(), e);
    }
  }

  private static TrustManager[] trusted(Optional<Path> authorities)
      throws TlsException, GeneralSecurityException, IOException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(
        authorities.isEmpty()
            ? TrustStores.ofSystem(System.getenv())
            : TrustStores.ofFile(authorities.get()));
    return factory.getTrustManagers();
  }

  /**
   * Performs the TLS handshake on a connected socket and returns the TLS socket.
   *
   * @throws IOException if the handshake fails
   */
  public Socket over(Socket connected, String host, int port) throws IOException {
    var secured = (SSLSocket) factory.createSocket(connected, host, port, true);
    var parameters = secured.getSSLParameters();
    parameters.setApplicationProtocols(PROTOCOLS);
    // The JDK rejects host names with an underscore, which are common for containers.
    boolean underscore = host.indexOf('_') >= 0;
    if (verifies && !underscore) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    secured.setSSLParameters(parameters);
    try {
      secured.startHandshake();
      if (verifies && underscore) {
        checkName(secured, host);
      }
      return secured;
    } catch (SSLException e) {
      throw new IOException(reason(e), e);
    }
  }

  private static void checkName(SSLSocket secured, String host) throws IOException {
    var certificate = (X509Certificate) secured.getSession().getPeerCertificates()[0];
    if (!CertifiedHosts.coversName(certificate, host)) {
      secured.close();
      throw new IOException("the server's certificate is not valid for " + host);
    }
  }

  private static String reason(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (CertificateVerifier.isUntrusted(cause)) {
      return "the server's certificate is not signed by a trusted CA";
    }
    String said = String.valueOf(cause.getMessage());
    return said.startsWith("Unsupported or unrecognized SSL message")
        ? "the server does not use TLS"
        : said;
  }

  /** Returns the socket factory, for callers that perform the handshake themselves. */
  public SSLSocketFactory factory() {
    return factory;
  }

  /** Accepts every certificate, for tests with servers that have none of their own. */
  private static final class TrustingAll extends X509ExtendedTrustManager {
    private static final X509Certificate[] ANY_ISSUER = {};

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyExchange)
        throws CertificateException {
      throw new CertificateException("this trust manager does not verify client certificates");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyExchange, Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, keyExchange);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, keyExchange);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return ANY_ISSUER;
    }
  }
}
