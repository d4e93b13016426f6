package dev.keelson.bench.suite;

import dev.keelson.bench.TlsOptions;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The directories, ports and certificates of a cluster, and the flags that name them.
 *
 * @param port the first of {@code 3 * count} free ports
 * @param tls whether clients and peers use mutual TLS
 */
record Layout(Path directory, int port, int count, boolean tls) {
  Path data(int number) {
    return directory.resolve("m" + number);
  }

  Path log(int number) {
    return directory.resolve("m" + number + ".log");
  }

  String clientUrl(int number) {
    return url(port + 2 * number);
  }

  String peerUrl(int number) {
    return url(port + 2 * number + 1);
  }

  private String url(int of) {
    return (tls ? "https" : "http") + "://127.0.0.1:" + of;
  }

  /** The port that serves health and metrics without TLS. */
  int httpPort(int number) {
    return tls ? port + 2 * count + number : port + 2 * number;
  }

  /** The flags that a server and {@code snapshot restore} have in common. */
  List<String> identityFlags(int number) {
    String cluster =
        IntStream.range(0, count)
            .mapToObj(each -> "m" + each + "=" + peerUrl(each))
            .collect(Collectors.joining(","));
    var flags = new ArrayList<>(List.of("--name", "m" + number));
    flags.addAll(List.of("--data-dir", data(number).toString()));
    flags.addAll(List.of("--initial-advertise-peer-urls", peerUrl(number)));
    flags.addAll(List.of("--initial-cluster", cluster));
    return flags;
  }

  List<String> listenFlags(int number) {
    var flags = new ArrayList<>(List.of("--listen-client-urls", clientUrl(number)));
    flags.addAll(List.of("--advertise-client-urls", clientUrl(number)));
    flags.addAll(List.of("--listen-peer-urls", peerUrl(number)));
    if (tls) {
      flags.add("--listen-metrics-urls=http://127.0.0.1:" + httpPort(number));
    }
    return flags;
  }

  /** Writes the certificates, and returns the server flags that name them; none without TLS. */
  List<String> createCertificates() throws SuiteException {
    if (!tls) {
      return List.of();
    }
    try {
      var certificates = CertificateDirectory.open(directory.resolve("tls"), Instant.now());
      certificates.client();
      var own = certificates.member("member", List.of("127.0.0.1"));
      return Stream.of("--", "--peer-")
          .flatMap(
              side ->
                  Stream.of(
                      side + "cert-file=" + own.certificate(),
                      side + "key-file=" + own.key(),
                      side + "trusted-ca-file=" + certificates.authority(),
                      side + "client-cert-auth"))
          .toList();
    } catch (IOException | TlsException e) {
      throw new SuiteException("cannot create certificates: " + e.getMessage());
    }
  }

  /** The TLS context of a client in this process; empty without TLS. */
  Optional<SslContext> clientContext() throws SuiteException {
    if (!tls) {
      return Optional.empty();
    }
    Path own = directory.resolve("tls").resolve(CertificateDirectory.CLIENT);
    var files = new CertificateFiles(Path.of(own + ".crt"), Path.of(own + ".key"));
    try {
      var settings = TlsOptions.client(Optional.of(files), own.resolveSibling("ca.crt"));
      return Optional.of(TlsContexts.open(settings, List.of("h2")).diallingNatively());
    } catch (TlsException e) {
      throw new SuiteException("cannot read the client certificate: " + e.getMessage());
    }
  }

  /** The load generator's flags for the certificates; none without TLS. */
  List<String> clientFlags() {
    Path own = directory.resolve("tls").resolve(CertificateDirectory.CLIENT);
    return tls
        ? List.of(
            "--cacert=" + own.resolveSibling("ca.crt"),
            "--cert=" + own + ".crt",
            "--key=" + own + ".key")
        : List.of();
  }
}
