package dev.keelson.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * What a certificate is made for.
 *
 * @param commonName of a client, its user where authentication is on
 * @param hosts names and IP addresses that it is valid for
 * @param usages what its owner may be in a handshake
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

  /** The sides of a handshake. */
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

  /** Of a member, which accepts connections and dials others. */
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

  /** Of a client. */
  public static CertificateProfile client(String user, Instant now, Duration validity) {
    return new CertificateProfile(
        user, List.of(), Set.of(Usage.CLIENT), now.minus(EARLIER), now.plus(validity), KeyKind.EC);
  }

  /** The same with another kind of key. */
  public CertificateProfile with(KeyKind other) {
    return new CertificateProfile(commonName, hosts, usages, from, until, other);
  }

  /** The same with other usages. */
  public CertificateProfile with(Set<Usage> others) {
    return new CertificateProfile(commonName, hosts, others, from, until, key);
  }

  /** The same for another time. */
  public CertificateProfile validFrom(Instant start, Instant end) {
    return new CertificateProfile(commonName, hosts, usages, start, end, key);
  }
}
