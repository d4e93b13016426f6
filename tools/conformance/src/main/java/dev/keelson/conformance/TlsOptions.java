package dev.keelson.conformance;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The flags of etcdctl by which a client and the members verify each other. */
final class TlsOptions {
  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "CA certificates that verify the members (default: the JVM's trust store)")
  private @Nullable Path authorities;

  @ArgGroup(exclusive = false)
  private @Nullable Own own;

  /** The client's certificate. */
  static final class Own {
    @Option(
        names = "--cert",
        required = true,
        paramLabel = "FILE",
        description = "client certificate file")
    private Path certificate = Path.of("");

    @Option(
        names = "--key",
        required = true,
        paramLabel = "FILE",
        description = "private key of the client certificate")
    private Path key = Path.of("");
  }

  /**
   * For connections to these endpoints; empty if neither they nor the flags ask for TLS.
   *
   * @throws TlsException if a file cannot be used
   */
  Optional<SslContext> context(List<String> endpoints) throws TlsException {
    boolean wanted = authorities != null || own != null;
    if (!wanted && endpoints.stream().noneMatch(endpoint -> endpoint.startsWith("https://"))) {
      return Optional.empty();
    }
    var settings =
        new TlsSettings(
            Optional.empty(),
            Optional.ofNullable(own)
                .map(files -> new CertificateFiles(files.certificate, files.key)),
            Optional.ofNullable(authorities),
            false,
            Optional.empty(),
            TlsSettings.Allowed.ALL,
            TlsSettings.Protocols.DEFAULT);
    return Optional.of(TlsContexts.open(settings, List.of("h2")).dialling());
  }
}
