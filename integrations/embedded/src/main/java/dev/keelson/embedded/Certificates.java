package dev.keelson.embedded;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The certificates of a cluster. With data in memory they end with it. */
final class Certificates implements AutoCloseable {
  private static final List<String> HOSTS = List.of("127.0.0.1", "localhost");

  private final CertificateDirectory made;
  private final ClientCertificate client;
  private final Optional<Path> temporary;

  private Certificates(CertificateDirectory made, Optional<Path> temporary) throws IOException {
    this.made = made;
    this.temporary = temporary;
    var files = made.client();
    this.client = new ClientCertificate(made.authority(), files.certificate(), files.key());
  }

  /**
   * Makes those that are not there yet.
   *
   * @param data the directory of a cluster on disk
   */
  static Certificates of(Optional<Path> data) {
    try {
      Optional<Path> temporary =
          data.isPresent()
              ? Optional.empty()
              : Optional.of(Files.createTempDirectory("keelson-certificates"));
      Path directory = data.map(root -> root.resolve("tls")).or(() -> temporary).orElseThrow();
      return new Certificates(CertificateDirectory.open(directory, Instant.now()), temporary);
    } catch (IOException | TlsException e) {
      throw new EmbeddedException("failed to create TLS certificates: " + e.getMessage(), e);
    }
  }

  ClientCertificate client() {
    return client;
  }

  /** The flags by which a member shows its certificate, and demands those of clients and peers. */
  Map<String, String> flags(String member) {
    try {
      var own = made.member(member, HOSTS);
      String certificate = own.certificate().toString();
      String key = own.key().toString();
      String authority = made.authority().toString();
      return Map.of(
          "cert-file", certificate,
          "key-file", key,
          "trusted-ca-file", authority,
          "client-cert-auth", "true",
          "peer-cert-file", certificate,
          "peer-key-file", key,
          "peer-trusted-ca-file", authority,
          "peer-client-cert-auth", "true");
    } catch (IOException e) {
      throw new EmbeddedException(
          "failed to create a TLS certificate for " + member + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    temporary.ifPresent(
        directory -> {
          try {
            new PosixDisk().deleteTree(directory);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
