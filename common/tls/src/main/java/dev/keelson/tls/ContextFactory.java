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
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;

/** Creates Netty's contexts, with BoringSSL where it loads and with the JDK's engine. */
final class ContextFactory {
  private final TlsSettings.Protocols protocols;
  private final List<String> applicationProtocols;
  private final boolean jdkOnly;
  private final EngineChoice choice;

  /**
   * Creates a factory for one set of certificates.
   *
   * @param jdkOnly whether remote certificates are likely to be ones that BoringSSL rejects
   */
  ContextFactory(
      TlsSettings.Protocols protocols,
      List<String> applicationProtocols,
      boolean jdkOnly,
      EngineChoice choice) {
    this.protocols = protocols;
    this.applicationProtocols = applicationProtocols;
    this.jdkOnly = jdkOnly || !OpenSsl.isAvailable();
    this.choice = choice;
  }

  SslContext listening(OwnKeyManager own, CertificateVerifier verifier, boolean demandsCertificate)
      throws TlsException {
    return withEngines(
        own,
        keys ->
            SslContextBuilder.forServer(keys)
                .trustManager(verifier)
                .clientAuth(demandsCertificate ? ClientAuth.REQUIRE : ClientAuth.NONE));
  }

  SslContext dialling(OwnKeyManager own, CertificateVerifier verifier) throws TlsException {
    return withEngines(
        own,
        keys ->
            SslContextBuilder.forClient()
                .keyManager(keys)
                .trustManager(verifier)
                // The verifier compares names: the JDK refuses those with an underscore.
                .endpointIdentificationAlgorithm(null));
  }

  private SslContext withEngines(
      OwnKeyManager own, Function<KeyManagerFactory, SslContextBuilder> builder)
      throws TlsException {
    var keys = new KeyManagerFactoryWrapper(own);
    TwoEngineContext.LazyContext jdk =
        () -> {
          var context = build(builder.apply(keys), SslProvider.JDK);
          if (context.isServer()) {
            HandshakeParser.install();
          }
          return context;
        };
    if (jdkOnly) {
      return jdk.create();
    }
    // Without the cache, BoringSSL would parse the certificate for every connection.
    var cached = new OpenSslCachingX509KeyManagerFactory(keys);
    return new TwoEngineContext(build(builder.apply(cached), SslProvider.OPENSSL), jdk, choice);
  }

  private SslContext build(SslContextBuilder builder, SslProvider provider) throws TlsException {
    try {
      var context =
          builder
              .sslProvider(provider)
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
