package dev.keelson.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A directory that contains a CA and the certificates that it has issued, for clusters that have no
 * other CA. Existing certificates are reused. This class is not thread-safe.
 */
public final class CertificateDirectory {
  /**
   * The user name in the client certificate. This user has all permissions when authentication is
   * enabled.
   */
  public static final String CLIENT = "root";

  /** Longer than such clusters live, so that none of them ends by a date. */
  private static final Duration VALIDITY = Duration.ofDays(3_650);

  private static final String AUTHORITY = "ca";

  private final Path directory;
  private final CertificateAuthority authority;
  private final Instant now;

  private CertificateDirectory(Path directory, CertificateAuthority authority, Instant now) {
    this.directory = directory;
    this.authority = authority;
    this.now = now;
  }

  /** Opens a certificate directory, and creates the CA if the directory has none. */
  public static CertificateDirectory open(Path directory, Instant now)
      throws IOException, TlsException {
    var files = files(directory, AUTHORITY);
    if (Files.exists(files.certificate())) {
      return new CertificateDirectory(directory, CertificateAuthority.read(files), now);
    }
    Files.createDirectories(directory);
    var authority = CertificateAuthority.create("Keelson authority", now, VALIDITY);
    authority.write(files);
    return new CertificateDirectory(directory, authority, now);
  }

  /** Returns the path of the CA certificate, with which clients and members verify each other. */
  public Path authority() {
    return files(directory, AUTHORITY).certificate();
  }

  /**
   * Returns the files of a member certificate, and issues the certificate if it does not exist. The
   * certificate is valid for both server and client authentication.
   *
   * @param hosts the DNS names and IP addresses of the member
   */
  public CertificateFiles member(String name, List<String> hosts) throws IOException {
    return issue(name, CertificateProfile.member(name, hosts, now, VALIDITY));
  }

  /**
   * Returns the files of the client certificate for the user {@value #CLIENT}, and issues the
   * certificate if it does not exist.
   */
  public CertificateFiles client() throws IOException {
    return client(CLIENT);
  }

  /** As {@link #client()}, for another user. */
  public CertificateFiles client(String user) throws IOException {
    return issue(user, CertificateProfile.client(user, now, VALIDITY));
  }

  private CertificateFiles issue(String name, CertificateProfile profile) throws IOException {
    var files = files(directory, name);
    if (Files.notExists(files.certificate())) {
      authority.issue(profile).write(files);
    }
    return files;
  }

  private static CertificateFiles files(Path directory, String name) {
    return new CertificateFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
  }
}
