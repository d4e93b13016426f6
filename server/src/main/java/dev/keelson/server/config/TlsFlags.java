package dev.keelson.server.config;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsSettings;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the flag that configured a TLS file. */
public final class TlsFlags {
  private TlsFlags() {}

  /** Prefixes a message of the form {@code FILE: problem} with the flag of that file, if any. */
  public static String name(ServerConfig.Security security, String message) {
    return Stream.concat(
            files(TlsBuilder.CLIENTS, security.clients()),
            files(TlsBuilder.PEERS, security.peers()))
        .filter(file -> file.path().filter(path -> message.startsWith(path + ": ")).isPresent())
        .findFirst()
        .map(file -> "--" + file.flag().flagName() + ": " + message)
        .orElse(message);
  }

  private record Configured(Flag flag, Optional<Path> path) {}

  private static Stream<Configured> files(TlsBuilder.Plane flags, TlsSettings tls) {
    if (tls.selfSigned().isPresent()) {
      return Stream.empty();
    }
    return Stream.of(
        new Configured(flags.certificate(), tls.listening().map(CertificateFiles::certificate)),
        new Configured(flags.key(), tls.listening().map(CertificateFiles::key)),
        new Configured(flags.ownCertificate(), tls.dialling().map(CertificateFiles::certificate)),
        new Configured(flags.ownKey(), tls.dialling().map(CertificateFiles::key)),
        new Configured(flags.authorities(), tls.authorities()),
        new Configured(flags.revocations(), tls.revocations()));
  }
}
