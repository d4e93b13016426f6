package dev.keelson.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The certificate that a member signs itself (TL6). */
final class SelfSignedCertificate {
  private static final String NAME = "keelson";
  private static final int DAYS_IN_YEAR = 365;

  private SelfSignedCertificate() {}

  /** Makes the files anew if one is missing, damaged, or its certificate has ended. */
  static void renew(CertificateFiles files, TlsSettings.SelfSigned wanted, Instant now)
      throws TlsException {
    if (isValid(files, now)) {
      return;
    }
    var profile =
        CertificateProfile.member(
            NAME, wanted.hosts(), now, Duration.ofDays((long) DAYS_IN_YEAR * wanted.years()));
    var keys = profile.key().generate();
    var certificate =
        CertificateWriter.certificate(
            profile, keys.getPublic(), Optional.empty(), keys.getPrivate(), false);
    try {
      Files.createDirectories(files.certificate().toAbsolutePath().getParent());
      new KeyedCertificate(keys.getPrivate(), List.of(certificate)).write(files);
    } catch (IOException e) {
      throw new TlsException(
          files.certificate() + ": failed to write the self-signed certificate: " + e, e);
    }
  }

  private static boolean isValid(CertificateFiles files, Instant now) {
    try {
      var found =
          KeyedCertificate.read(SourceFile.read(files.certificate()), SourceFile.read(files.key()));
      return found.endEpochSeconds() > now.getEpochSecond();
    } catch (TlsException e) {
      return false;
    }
  }
}
