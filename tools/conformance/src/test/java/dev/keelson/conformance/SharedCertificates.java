package dev.keelson.conformance;

import dev.keelson.embedded.EmbeddedClusterBuilder;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * One authority for all clusters of a test, so that one client reaches each of them.
 *
 * @param directory with the files, as an embedded cluster names them
 * @param member the certificate of members that are no part of an embedded cluster
 * @param root for a client whose certificate names the user {@code root}
 */
public record SharedCertificates(
    Path directory, Path authority, CertificateFiles member, SslContext root) {
  private static final List<String> HOSTS = List.of("127.0.0.1", "localhost");

  static SharedCertificates in(Path directory) {
    try {
      var made = CertificateDirectory.open(directory, Instant.now());
      var client = made.client();
      // Made before several clusters want it at one time.
      var member = made.member("m0", HOSTS);
      SslContext root =
          GrpcSslContexts.forClient()
              .trustManager(made.authority().toFile())
              .keyManager(client.certificate().toFile(), client.key().toFile())
              .build();
      return new SharedCertificates(directory, made.authority(), member, root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (TlsException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Has a cluster use them; it looks for certificates in its data directory. */
  void use(EmbeddedClusterBuilder builder, Path data) {
    try {
      Files.createSymbolicLink(data.resolve("tls"), directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    builder.tls();
  }

  /** The arguments of a member without TLS, changed so that it has it. */
  List<String> secured(List<String> arguments) {
    String certificate = member.certificate().toString();
    String key = member.key().toString();
    return Stream.concat(
            arguments.stream().map(argument -> argument.replace("http://", "https://")),
            Stream.of(
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--trusted-ca-file=" + authority,
                "--client-cert-auth=true",
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + authority,
                "--peer-client-cert-auth=true"))
        .toList();
  }
}
