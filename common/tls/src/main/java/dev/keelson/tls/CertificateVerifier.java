package dev.keelson.tls;

import dev.keelson.tls.CertificateProfile.Usage;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the remote certificate during a handshake, for members, commands and the Java client. It
 * may block to look up names.
 */
class CertificateVerifier extends X509ExtendedTrustManager {
  private static final int MAX_CALLERS = 256;

  private final Optional<TrustedRoots> roots;
  private final CertificateRules rules;
  private final InstantSource clock;

  /** The peers that passed the address check, so that resuming a session needs no name lookup. */
  private final Set<Caller> callers = ConcurrentHashMap.newKeySet();

  private record Caller(ParsedCertificate certificate, String address) {}

  /**
   * Creates a verifier.
   *
   * @param roots empty to accept every certificate
   */
  CertificateVerifier(Optional<TrustedRoots> roots, CertificateRules rules, InstantSource clock) {
    this.roots = roots;
    this.rules = rules;
    this.clock = clock;
  }

  /**
   * Verifies a chain.
   *
   * @param host the host that was dialled, or the address of a client
   */
  void verify(X509Certificate[] chain, Usage usage, @Nullable String host)
      throws CertificateException {
    if (roots.isEmpty()) {
      return;
    }
    var leaf = verifyChain(chain, usage);
    if (usage == Usage.CLIENT) {
      checkCaller(new Caller(leaf, host == null ? "" : host));
    } else {
      CertificateRules.checkDialled(leaf, host == null ? "" : host);
    }
  }

  /**
   * Repeats the checks that depend on the time or on the caller's address, for a resumed session.
   * Blocks only if a peer with a valid certificate resumes from a new address.
   */
  final void verifyAgain(X509Certificate[] chain, Usage usage, @Nullable String host)
      throws CertificateException {
    if (roots.isPresent()) {
      var caller = new Caller(verifyChain(chain, usage), host == null ? "" : host);
      if (usage == Usage.CLIENT && !callers.contains(caller)) {
        checkCaller(caller);
      }
    }
  }

  private void checkCaller(Caller caller) throws CertificateRejection {
    rules.checkCaller(caller.certificate(), caller.address());
    if (!rules.allowed().anyAddress()) {
      if (callers.size() >= MAX_CALLERS) {
        callers.clear();
      }
      callers.add(caller);
    }
  }

  private ParsedCertificate verifyChain(X509Certificate[] chain, Usage usage)
      throws CertificateException {
    List<ParsedCertificate> parsed = new ArrayList<>();
    for (var certificate : chain) {
      try {
        parsed.add(ParsedCertificate.of(certificate));
      } catch (CertificateParsingException e) {
        throw new CertificateRejection(
            "certificate " + (parsed.size() + 1) + " of the chain is invalid: " + e.getMessage());
      }
    }
    if (parsed.isEmpty()) {
      throw new CertificateRejection("the remote side presented no certificate");
    }
    PathSearch.verify(parsed, roots.orElseThrow(), usage, clock.instant());
    rules.check(parsed);
    return parsed.get(0);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return roots.map(TrustedRoots::announced).orElse(List.of()).toArray(X509Certificate[]::new);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine)
      throws CertificateException {
    verify(chain, Usage.CLIENT, engine.getPeerHost());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange, Socket socket)
      throws CertificateException {
    verify(chain, Usage.CLIENT, socket.getInetAddress().getHostAddress());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    verify(chain, Usage.CLIENT, null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange, SSLEngine engine)
      throws CertificateException {
    verify(chain, Usage.SERVER, engine.getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange, Socket socket)
      throws CertificateException {
    verify(chain, Usage.SERVER, ((SSLSocket) socket).getHandshakeSession().getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String keyExchange)
      throws CertificateException {
    verify(chain, Usage.SERVER, null);
  }
}
