package dev.keelson.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The TLS settings for client connections or for peer connections. Creating the settings does not
 * read any files.
 *
 * @param listening the server certificate, or empty for plaintext connections
 * @param dialling the certificate for outgoing connections, if it differs from the server
 *     certificate
 * @param authorities the trusted CA certificates, or empty to use the system's
 * @param clientCertificates whether clients must present a certificate
 * @param revocations a certificate revocation list in DER or PEM format
 * @param allowed restrictions on the accepted certificates
 * @param protocols the TLS versions and cipher suites
 * @param selfSigned how to generate the server certificate if its files are missing; if present,
 *     remote certificates are not verified
 */
public record TlsSettings(
    Optional<CertificateFiles> listening,
    Optional<CertificateFiles> dialling,
    Optional<Path> authorities,
    boolean clientCertificates,
    Optional<Path> revocations,
    Allowed allowed,
    Protocols protocols,
    Optional<SelfSigned> selfSigned) {

  /** The settings for plaintext connections. */
  public static final TlsSettings NONE =
      new TlsSettings(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          false,
          Optional.empty(),
          Allowed.ALL,
          Protocols.DEFAULT);

  /** Creates settings that use existing certificates. */
  public TlsSettings(
      Optional<CertificateFiles> listening,
      Optional<CertificateFiles> dialling,
      Optional<Path> authorities,
      boolean clientCertificates,
      Optional<Path> revocations,
      Allowed allowed,
      Protocols protocols) {
    this(
        listening,
        dialling,
        authorities,
        clientCertificates,
        revocations,
        allowed,
        protocols,
        Optional.empty());
  }

  /**
   * Returns settings that use a generated self-signed certificate, as {@code --auto-tls} does.
   *
   * @param directory the directory in which {@code cert.pem} and {@code key.pem} are stored
   */
  public static TlsSettings selfSigned(
      Path directory, SelfSigned certificate, Protocols protocols) {
    var files = new CertificateFiles(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    return new TlsSettings(
        Optional.of(files),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Allowed.ALL,
        protocols,
        Optional.of(certificate));
  }

  /**
   * The attributes of a self-signed certificate, which is generated when the listener opens.
   *
   * @param hosts the DNS names and IP addresses for which the certificate is valid
   * @param years the validity period in years
   */
  public record SelfSigned(List<String> hosts, int years) {
    public SelfSigned {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * Restrictions that a certificate must meet in addition to having a trusted signature.
   *
   * @param commonNames the allowed common names, matched exactly, or empty to allow any
   * @param hostNames the host names of which the certificate must match at least one, or empty to
   *     allow any
   * @param anyAddress whether a peer may connect from an address that its certificate does not name
   */
  public record Allowed(List<String> commonNames, List<String> hostNames, boolean anyAddress) {
    public static final Allowed ALL = new Allowed(List.of(), List.of(), true);

    public Allowed {
      commonNames = List.copyOf(commonNames);
      hostNames = List.copyOf(hostNames);
    }
  }

  /**
   * The enabled TLS versions and cipher suites.
   *
   * @param versions the JDK names of the versions, such as {@code TLSv1.2} and {@code TLSv1.3}
   * @param cipherSuites the IANA names of the TLS 1.2 cipher suites in order of preference, or
   *     empty for the defaults
   */
  public record Protocols(List<String> versions, List<String> cipherSuites) {
    public static final Protocols DEFAULT = new Protocols(List.of("TLSv1.2", "TLSv1.3"), List.of());

    public Protocols {
      versions = List.copyOf(versions);
      cipherSuites = List.copyOf(cipherSuites);
    }
  }

  public boolean isOn() {
    return listening.isPresent();
  }
}
