package dev.keelson.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What was set for the connections with clients, or for those with peers. Nothing is read yet.
 *
 * @param listening the certificate of a listener; empty for plain connections
 * @param dialling the certificate for connections of our own, if it is another one
 * @param authorities who may have signed the other side's certificate; the system's if empty
 * @param clientCertificates whether clients must have a certificate
 * @param revocations a revocation list, in DER or PEM
 * @param allowed whose certificates are accepted
 * @param protocols versions and cipher suites
 * @param selfSigned how the certificate of the listener is made where its files are missing; the
 *     other side's is not verified then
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

  /** Plain connections. */
  public static final TlsSettings NONE =
      new TlsSettings(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          false,
          Optional.empty(),
          Allowed.ALL,
          Protocols.DEFAULT);

  /** With certificates that were made elsewhere. */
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
   * With a certificate that a member signs itself, as for {@code --auto-tls}.
   *
   * @param directory keeps it, as {@code cert.pem} and {@code key.pem}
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
   * A certificate that is made when the listener opens.
   *
   * @param hosts names and IP addresses that it is valid for
   * @param years how long it is valid
   */
  public record SelfSigned(List<String> hosts, int years) {
    public SelfSigned {
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * Whose certificates are accepted, beside the signature.
   *
   * @param commonNames exact ones; any if empty
   * @param hostNames of which the certificate must be valid for one; any if empty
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
   * Versions and cipher suites.
   *
   * @param versions as the JDK names them: TLSv1.2, TLSv1.3
   * @param cipherSuites of TLS 1.2, by their IANA names and in this order; the library's if empty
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
