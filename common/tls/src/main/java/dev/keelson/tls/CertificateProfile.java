package dev.keelson.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The attributes of a certificate to be issued.
 *
 * @param commonName the subject's common name, which is a client's user name when authentication is
 *     enabled
 * @param hosts the DNS names and IP addresses for which the certificate is valid
 * @param usages the extended key usages
 * @param from the start of the validity period
 * @param until the end of the validity period
 * @param key the type of key to generate
 */
public record CertificateProfile(
    String commonName,
    List<String> hosts,
    Set<Usage> usages,
    Instant from,
    Instant until,
    KeyKind key) {
  /** So that a machine whose clock is slow takes a new certificate too. */
  private static final Duration EARLIER = Duration.ofHours(1);

  /** An extended key usage: server authentication or client authentication. */
  public enum Usage {
    SERVER("1.3.6.1.5.5.7.3.1"),
    CLIENT("1.3.6.1.5.5.7.3.2");

    private final String identifier;

    Usage(String identifier) {
      this.identifier = identifier;
    }

    String identifier() {
      return identifier;
    }
  }

  public CertificateProfile {
    hosts = List.copyOf(hosts);
    usages = Set.copyOf(usages);
  }

  /**
   * Returns the profile of a member certificate, which is valid for both server and client
   * authentication.
   */
  public static CertificateProfile member(
      String name, List<String> hosts, Instant now, Duration validity) {
    return new CertificateProfile(
        name,
        hosts,
        Set.of(Usage.SERVER, Usage.CLIENT),
        now.minus(EARLIER),
        now.plus(validity),
        KeyKind.EC);
  }

  /** Returns the profile of a client certificate for the given user. */
  public static CertificateProfile client(String user, Instant now, Duration validity) {
    return new CertificateProfile(
        user, List.of(), Set.of(Usage.CLIENT), now.minus(EARLIER), now.plus(validity), KeyKind.EC);
  }

  /** Returns a copy with the given key type. */
  public CertificateProfile with(KeyKind other) {
    return new CertificateProfile(commonName, hosts, usages, from, until, other);
  }

  /** Returns a copy with the given extended key usages. */
  public CertificateProfile with(Set<Usage> others) {
    return new CertificateProfile(commonName, hosts, others, from, until, key);
  }

  /** Returns a copy with the given validity period. */
  public CertificateProfile validFrom(Instant start, Instant end) {
    return new CertificateProfile(commonName, hosts, usages, start, end, key);
  }
}
