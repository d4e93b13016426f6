package dev.keelson.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Judges the certificate of the other side during the handshake: who is refused gets a TLS alert,
 * and nothing that it sends is read. May block where names have to be looked up.
 */
final class CertificateVerifier extends X509ExtendedTrustManager {
  private static final X509Certificate[] ANY_ISSUER = {};

  /** The JDK's words for it: without an authority of the issuer's name, and with one. */
  private static final List<String> UNTRUSTED =
      List.of("unable to find valid certification path", "does not chain with any");

  private final Optional<X509ExtendedTrustManager> authorities;
  private final boolean namesIssuers;
  private final CertificateRules rules;

  /**
   * A verifier.
   *
   * @param authorities judge the signatures; nothing is verified without them
   * @param namesIssuers whether clients are told which authorities are trusted
   */
  CertificateVerifier(
      Optional<X509ExtendedTrustManager> authorities,
      boolean namesIssuers,
      CertificateRules rules) {
    this.authorities = authorities;
    this.namesIssuers = namesIssuers;
    this.rules = rules;
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return namesIssuers && authorities.isPresent()
        ? authorities.get().getAcceptedIssuers()
        : ANY_ISSUER;
  }

  // ---- A listener's clients ---------------------------------------------------------------------

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, keyExchange);
    if (authorities.isPresent()) {
      rules.checkCaller(chain[0], String.valueOf(engine.getPeerHost()));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, keyExchange);
    if (authorities.isPresent()) {
      rules.checkCaller(chain[0], socket.getInetAddress().getHostAddress());
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    if (authorities.isPresent()) {
      try {
        authorities.get().checkClientTrusted(chain, keyExchange);
      } catch (CertificateException e) {
        throw explained(chain[0], e);
      }
      rules.check(chain);
    }
  }

  // ---- A server that we have dialled ------------------------------------------------------------

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine)
      throws CertificateException {
    if (authorities.isEmpty()) {
      return;
    }
    String comparison = engine.getSSLParameters().getEndpointIdentificationAlgorithm();
    if (comparison == null || comparison.isEmpty()) {
      checkServerTrusted(chain, keyExchange);
      CertificateRules.checkDialled(chain[0], String.valueOf(engine.getPeerHost()));
    } else {
      // gRPC asks for the JDK's way to compare names.
      authorities.get().checkServerTrusted(chain, keyExchange, engine);
      rules.check(chain);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, keyExchange);
    if (authorities.isPresent()) {
      var session = ((SSLSocket) socket).getHandshakeSession();
      CertificateRules.checkDialled(chain[0], String.valueOf(session.getPeerHost()));
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    if (authorities.isPresent()) {
      try {
        authorities.get().checkServerTrusted(chain, keyExchange);
      } catch (CertificateException e) {
        throw explained(chain[0], e);
      }
      rules.check(chain);
    }
  }

  /** Says what is wrong in words that an operator can act on. */
  private static CertificateException explained(X509Certificate certificate, Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null && !isAboutTime(cause)) {
      cause = cause.getCause();
    }
    String subject = "the certificate of '" + certificate.getSubjectX500Principal() + "' ";
    String fault;
    if (cause instanceof CertificateExpiredException) {
      fault = "has expired: " + cause.getMessage();
    } else if (cause instanceof CertificateNotYetValidException) {
      fault = "is not valid yet: " + cause.getMessage();
    } else if (isUntrusted(cause)) {
      fault =
          "is not signed by a trusted CA; its issuer is '"
              + certificate.getIssuerX500Principal()
              + "'";
    } else {
      fault = "was rejected: " + cause.getMessage();
    }
    return new CertificateException(subject + fault, failure);
  }

  /** Whether the JDK says that no trusted authority has signed a certificate. */
  static boolean isUntrusted(Throwable cause) {
    return UNTRUSTED.stream().anyMatch(String.valueOf(cause.getMessage())::contains);
  }

  private static boolean isAboutTime(Throwable cause) {
    return cause instanceof CertificateExpiredException
        || cause instanceof CertificateNotYetValidException;
  }
}
