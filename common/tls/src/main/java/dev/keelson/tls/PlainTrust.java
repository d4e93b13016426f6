package dev.keelson.tls;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;

/**
 * Judges a server's certificate in a short program, as the JDK's trust managers take long to start.
 * It accepts the common cases alone: who is refused here may be judged again by those.
 */
final class PlainTrust {
  private static final int SIGNS = 0;
  private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String FOR_ANYTHING = "2.5.29.37.0";

  private final List<X509Certificate> authorities;
  private final Server server;

  /**
   * The one that was dialled.
   *
   * @param host its name, or its address as Java writes it
   */
  record Server(String host, boolean isAddress) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    boolean isNamedIn(X509Certificate certificate) throws CertificateException {
      var names = certificate.getSubjectAlternativeNames();
      if (names == null) {
        return false;
      }
      Object kind = isAddress ? IP_ADDRESS : DNS_NAME;
      for (List<?> name : names) {
        String pattern = String.valueOf(name.get(1)).toLowerCase(Locale.ROOT);
        if (kind.equals(name.get(0)) && CertifiedHosts.matches(pattern, host)) {
          return true;
        }
      }
      return false;
    }
  }

  /** For one connection. */
  PlainTrust(List<X509Certificate> authorities, Server server) {
    this.authorities = authorities;
    this.server = server;
  }

  /**
   * Judges what the server has shown.
   *
   * @param chain in DER, its own certificate first
   * @return when the first certificate of the chain ends
   * @throws GeneralSecurityException for whatever reason it is not trusted
   */
  Instant check(byte[][] chain) throws GeneralSecurityException {
    var factory = CertificateFactory.getInstance("X.509");
    var path = new ArrayList<X509Certificate>();
    for (int i = 0; i < chain.length && (i == 0 || !isIssuedByAuthority(path.get(i - 1))); i++) {
      path.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(chain[i])));
    }
    var anchors = new HashSet<TrustAnchor>();
    for (var authority : authorities) {
      anchors.add(new TrustAnchor(authority, null));
    }
    var parameters = new PKIXParameters(anchors);
    parameters.setRevocationEnabled(false);
    var unused =
        CertPathValidator.getInstance("PKIX").validate(factory.generateCertPath(path), parameters);
    if (!mayServe(path.get(0)) || !server.isNamedIn(path.get(0))) {
      throw new CertificateException("it belongs to another one");
    }
    return path.stream().map(one -> one.getNotAfter().toInstant()).min(Instant::compareTo).get();
  }

  private boolean isIssuedByAuthority(X509Certificate certificate) {
    var issuer = certificate.getIssuerX500Principal();
    return authorities.stream().anyMatch(one -> one.getSubjectX500Principal().equals(issuer));
  }

  private static boolean mayServe(X509Certificate certificate) throws CertificateException {
    boolean[] usage = certificate.getKeyUsage();
    List<String> purposes = certificate.getExtendedKeyUsage();
    return (usage == null || usage[SIGNS])
        && (purposes == null || purposes.contains(FOR_SERVERS) || purposes.contains(FOR_ANYTHING));
  }
}
