package dev.keelson.bench;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The certificates for clusters that speak TLS. */
public final class TlsOptions {
  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Use TLS, and verify servers with these CA certificates.")
  private @Nullable Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "Client certificate, for servers that require one.")
  private @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "The private key of --cert.")
  private @Nullable Path key;

  /**
   * What was given; empty for plain connections.
   *
   * @throws IllegalArgumentException if one option lacks another
   */
  Optional<TlsSettings> settings() {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException("--cert and --key must be given together");
    }
    if (authorities == null) {
      if (certificate != null) {
        throw new IllegalArgumentException("--cert requires --cacert");
      }
      return Optional.empty();
    }
    return Optional.of(
        client(
            certificate == null || key == null
                ? Optional.empty()
                : Optional.of(new CertificateFiles(certificate, key)),
            authorities));
  }

  /** The settings of a client that trusts these CA certificates. */
  public static TlsSettings client(Optional<CertificateFiles> certificate, Path authorities) {
    return new TlsSettings(
        Optional.empty(),
        certificate,
        Optional.of(authorities),
        false,
        Optional.empty(),
        TlsSettings.Allowed.ALL,
        TlsSettings.Protocols.DEFAULT);
  }
}
