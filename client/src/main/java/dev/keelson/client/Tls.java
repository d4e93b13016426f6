package dev.keelson.client;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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

  private Tls(
      @Nullable Path authorities,
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable String serverName) {
    this.authorities = authorities;
    this.certificate = certificate;
    this.key = key;
    this.serverName = serverName;
  }

  /**
   * Returns a configuration that trusts the CA certificates of the JVM and the operating system.
   */
  public static Tls systemTrust() {
    return new Tls(null, null, null, null);
  }

  /** Returns a configuration that trusts only the CA certificates in the given file. */
  public static Tls trusting(Path authorities) {
    return new Tls(authorities, null, null, null);
  }

  /**
   * Returns a copy that presents the given client certificate, or certificate chain, for mutual
   * TLS.
   */
  public Tls showing(Path ownCertificate, Path ownKey) {
    return new Tls(authorities, ownCertificate, ownKey, serverName);
  }

  /**
   * Returns a copy that verifies server certificates against the given name instead of the host
   * name of the endpoint.
   */
  public Tls serverName(String name) {
    return new Tls(authorities, certificate, key, name);
  }

  @Nullable String serverName() {
    return serverName;
  }

  SslContext context() {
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
