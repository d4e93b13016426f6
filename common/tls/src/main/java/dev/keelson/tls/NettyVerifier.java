package dev.keelson.tls;

import dev.keelson.tls.CertificateProfile.Usage;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Adapts the verifier to Netty, which the commands do not load. */
final class NettyVerifier extends CertificateVerifier implements ResumableX509ExtendedTrustManager {
  NettyVerifier(Optional<TrustedRoots> roots, CertificateRules rules, InstantSource clock) {
    super(roots, rules, clock);
  }

  @Override
  void verify(X509Certificate[] chain, Usage usage, @Nullable String host)
      throws CertificateException {
    try {
      super.verify(chain, usage, host);
    } catch (CertificateRejection e) {
      // For any other exception, BoringSSL sends the alert "internal error".
      throw new OpenSslCertificateException(e.getMessage(), e.getCause(), e.alert().x509Error());
    }
  }

  @Override
  public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine)
      throws CertificateException {
    verifyAgain(chain, Usage.CLIENT, engine.getPeerHost());
  }

  @Override
  public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine)
      throws CertificateException {
    verifyAgain(chain, Usage.SERVER, engine.getPeerHost());
  }
}
