package dev.keelson.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Files with certificates in a directory of a test. */
record Material(Path directory) {
  static final Duration YEAR = Duration.ofDays(365);

  static CertificateAuthority authority(String name) {
    return CertificateAuthority.create(name, Instant.now(), YEAR);
  }

  static CertificateProfile member(String... hosts) {
    return CertificateProfile.member("member", List.of(hosts), Instant.now(), YEAR);
  }

  static CertificateProfile client(String user) {
    return CertificateProfile.client(user, Instant.now(), YEAR);
  }

  CertificateFiles write(String name, KeyedCertificate certificate) {
    var files =
        new CertificateFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    try {
      certificate.write(files);
      return files;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path bundle(String name, CertificateAuthority... authorities) {
    try {
      var file = directory.resolve(name);
      CertificateAuthority.writeBundle(file, List.of(authorities));
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path write(String name, byte[] content) {
    try {
      return Files.write(directory.resolve(name), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A side with a certificate that trusts these authorities. */
  static TlsSettings settings(CertificateFiles own, Path authorities) {
    return settings(own, authorities, Optional.empty(), TlsSettings.Allowed.ALL);
  }

  static TlsSettings settings(
      CertificateFiles own,
      Path authorities,
      Optional<Path> revocations,
      TlsSettings.Allowed allowed) {
    return new TlsSettings(
        Optional.of(own),
        Optional.empty(),
        Optional.of(authorities),
        false,
        revocations,
        allowed,
        TlsSettings.Protocols.DEFAULT);
  }
}
