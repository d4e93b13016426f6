package dev.keelson.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A directory with an authority and the certificates that it has signed, for clusters that have no
 * other. What is there is kept. Not thread-safe.
 */
public final class CertificateDirectory {
  /** The user of the client's certificate, who may do everything where authentication is on. */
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

  /** Makes the authority if the directory has none yet. */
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

  /** The certificate of the authority, by which both sides verify each other. */
  public Path authority() {
    return files(directory, AUTHORITY).certificate();
  }

  /**
   * The certificate of a member, which accepts connections and dials others.
   *
   * @param hosts names and IP addresses by which it is reached
   */
  public CertificateFiles member(String name, List<String> hosts) throws IOException {
    return issue(name, CertificateProfile.member(name, hosts, now, VALIDITY));
  }

  /** The certificate of a client, whose user is {@value #CLIENT}. */
  public CertificateFiles client() throws IOException {
    return issue(CLIENT, CertificateProfile.client(CLIENT, now, VALIDITY));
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
