package dev.keelson.client;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration of a client. Instances are immutable, and option methods return a modified
 * copy.
 *
 * <p>Certificates and keys are read from PEM or DER files. Private keys must be unencrypted, in
 * PKCS #1, SEC 1 or PKCS #8 format.
 */
public final class Tls {
  private final @Nullable Path authorities;
  private final @Nullable Path certificate;
  private final @Nullable Path key;
  private final @Nullable String serverName;
  private final @Nullable Managers managers;

  private record Managers(@Nullable KeyManager keys, @Nullable TrustManager trust) {}

  private Tls(
      @Nullable Path authorities,
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable String serverName,
      @Nullable Managers managers) {
    this.managers = managers;
    this.authorities = authorities;
    this.certificate = certificate;
    this.key = key;
    this.serverName = serverName;
  }

  /**
   * Returns a configuration that trusts the CA certificates of the JVM and the operating system.
   */
  public static Tls systemTrust() {
    return new Tls(null, null, null, null, null);
  }

  /** Returns a configuration that trusts only the CA certificates in the given file. */
  public static Tls trusting(Path authorities) {
    return new Tls(authorities, null, null, null, null);
  }

  /**
   * Returns a configuration that uses JSSE managers, such as those of a key store or of a
   * framework. The first X.509 manager of each array is used. Host names are verified.
   *
   * @param keys for the client certificate; null or empty for none
   * @param trust null or empty to trust the CA certificates of the JVM
   */
  public static Tls of(KeyManager @Nullable [] keys, TrustManager @Nullable [] trust) {
    var managers =
        new Managers(first(keys, X509KeyManager.class), first(trust, X509TrustManager.class));
    return new Tls(null, null, null, null, managers);
  }

  private static <T> @Nullable T first(Object @Nullable [] all, Class<T> type) {
    if (all == null || all.length == 0) {
      return null;
    }
    return Arrays.stream(all)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("expected an " + type.getSimpleName()));
  }

  /**
   * Returns a copy that presents the given client certificate, or certificate chain, for mutual
   * TLS.
   */
  public Tls showing(Path ownCertificate, Path ownKey) {
    if (managers != null) {
      throw new IllegalStateException("pass the client certificate to Tls.of() as a key manager");
    }
    return new Tls(authorities, ownCertificate, ownKey, serverName, null);
  }

  /**
   * Returns a copy that verifies server certificates against the given name instead of the host
   * name of the endpoint.
   */
  public Tls serverName(String name) {
    return new Tls(authorities, certificate, key, name, managers);
  }

  @Nullable String serverName() {
    return serverName;
  }

  private static SslContext context(Managers managers) {
    var builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
    if (managers.keys != null) {
      builder.keyManager(managers.keys);
    }
    if (managers.trust != null) {
      builder.trustManager(managers.trust);
    }
    try {
      return builder.build();
    } catch (SSLException e) {
      throw new IllegalArgumentException("invalid TLS configuration: " + e.getMessage(), e);
    }
  }

  SslContext context() {
    if (managers != null) {
      return context(managers);
    }
    Optional<CertificateFiles> own =
        certificate == null || key == null
            ? Optional.empty()
            : Optional.of(new CertificateFiles(certificate, key));
    var settings =
        new TlsSettings(
            Optional.empty(),
            own,
            Optional.ofNullable(authorities),
            false,
            Optional.empty(),
            TlsSettings.Allowed.ALL,
            TlsSettings.Protocols.DEFAULT);
    try {
      return TlsContexts.open(settings, List.of("h2")).dialling();
    } catch (TlsException e) {
      throw new IllegalArgumentException("invalid TLS configuration: " + e.getMessage(), e);
    }
  }
}
