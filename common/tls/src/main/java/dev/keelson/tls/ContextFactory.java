package dev.keelson.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;

/** Makes Netty's contexts: with OpenSSL where it loads, and with the JDK's engine elsewhere. */
final class ContextFactory {
  private final TlsSettings.Protocols protocols;
  private final List<String> applicationProtocols;
  private final boolean openSsl;

  /**
   * For one set of certificates.
   *
   * @param edwards whether one of them has an Ed25519 key: BoringSSL signs with those, but does not
   *     verify them
   */
  ContextFactory(
      TlsSettings.Protocols protocols, List<String> applicationProtocols, boolean edwards) {
    this.protocols = protocols;
    this.applicationProtocols = applicationProtocols;
    this.openSsl = !edwards && OpenSsl.isAvailable();
  }

  SslContext listening(OwnKeyManager own, CertificateVerifier verifier, boolean demandsCertificate)
      throws TlsException {
    return build(
        SslContextBuilder.forServer(keys(own))
            .trustManager(verifier)
            .clientAuth(demandsCertificate ? ClientAuth.REQUIRE : ClientAuth.NONE));
  }

  SslContext dialling(OwnKeyManager own, CertificateVerifier verifier) throws TlsException {
    return build(
        SslContextBuilder.forClient()
            .keyManager(keys(own))
            .trustManager(verifier)
            // The verifier compares names: the JDK refuses those with an underscore.
            .endpointIdentificationAlgorithm(null));
  }

  /** OpenSSL would be given the certificate anew for every connection. */
  private KeyManagerFactory keys(OwnKeyManager own) {
    var keys = new KeyManagerFactoryWrapper(own);
    return openSsl ? new OpenSslCachingX509KeyManagerFactory(keys) : keys;
  }

  private SslContext build(SslContextBuilder builder) throws TlsException {
    try {
      var context =
          builder
              .sslProvider(openSsl ? SslProvider.OPENSSL : SslProvider.JDK)
              .protocols(protocols.versions())
              .ciphers(cipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
              .applicationProtocolConfig(negotiation())
              .build();
      var chosen = protocols.cipherSuites();
      if (!chosen.isEmpty() && chosen.stream().noneMatch(context.cipherSuites()::contains)) {
        throw new TlsException("none of the cipher suites " + chosen + " is available");
      }
      return context;
    } catch (SSLException | IllegalArgumentException e) {
      throw new TlsException("failed to initialize TLS: " + e.getMessage(), e);
    }
  }

  private List<String> cipherSuites() {
    var suites = new ArrayList<String>();
    if (protocols.versions().contains("TLSv1.3")) {
      suites.addAll(CipherSuites.OF_TLS_13);
    }
    if (protocols.versions().contains("TLSv1.2")) {
      var chosen = protocols.cipherSuites();
      suites.addAll(chosen.isEmpty() ? CipherSuites.DEFAULT : chosen);
    }
    return suites;
  }

  private ApplicationProtocolConfig negotiation() {
    return applicationProtocols.isEmpty()
        ? ApplicationProtocolConfig.DISABLED
        : new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            applicationProtocols);
  }
}
