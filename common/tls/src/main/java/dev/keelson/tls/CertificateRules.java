package dev.keelson.tls;

import dev.keelson.tls.CertificateRejection.Alert;
import java.security.cert.X509CRL;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * What a certificate must fulfil beside its signature: it is not revoked, has an allowed name, and
 * is valid for the host that it comes from.
 */
record CertificateRules(
    List<X509CRL> revocations,
    TlsSettings.Allowed allowed,
    HostLookup lookup,
    CallerLookups callers) {
  CertificateRules {
    revocations = List.copyOf(revocations);
  }

  CertificateRules(List<X509CRL> revocations, TlsSettings.Allowed allowed, HostLookup lookup) {
    this(revocations, allowed, lookup, new CallerLookups());
  }

  /** TL3, TL4: for both sides of a connection. */
  void check(List<ParsedCertificate> chain) throws CertificateRejection {
    for (var certificate : chain) {
      if (revocations.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateRejection(
            Alert.REVOKED,
            "the certificate with serial number "
                + certificate.getSerialNumber().toString(16)
                + " is revoked");
      }
    }
    String commonName = chain.get(0).subject().commonName().orElse("");
    if (!allowed.commonNames().isEmpty() && !allowed.commonNames().contains(commonName)) {
      throw new CertificateRejection("the common name '" + commonName + "' is not allowed");
    }
    var hosts = new CertifiedHosts(chain.get(0));
    if (!allowed.hostNames().isEmpty() && allowed.hostNames().stream().noneMatch(hosts::cover)) {
      throw new CertificateRejection(
          "the certificate is valid for " + hosts + ", which is not allowed");
    }
  }

  /** The host that was dialled must be one of the certificate's. */
  static void checkDialled(ParsedCertificate certificate, String host) throws CertificateRejection {
    var hosts = new CertifiedHosts(certificate);
    if (!hosts.cover(host)) {
      throw CertificateRejection.wrongHost(
          "the certificate is valid for " + hosts + ", not for " + host);
    }
  }

  /** TL5: a peer's certificate must fit the address that it comes from, if it names any host. */
  void checkCaller(ParsedCertificate certificate, String remote) throws CertificateRejection {
    var hosts = new CertifiedHosts(certificate);
    if (allowed.anyAddress()
        || (hosts.names().isEmpty() && !hosts.hasAddresses())
        || hosts.cover(remote)
        || leadsTo(hosts.names(), remote)) {
      return;
    }
    throw new CertificateRejection(
        "the certificate is valid for " + hosts + ", but the connection comes from " + remote);
  }

  private boolean leadsTo(List<String> names, String remote) throws CertificateRejection {
    var address = CertifiedHosts.address(remote);
    if (address.isEmpty() || names.isEmpty()) {
      return false;
    }
    Predicate<String> isCertified =
        found -> names.stream().anyMatch(name -> fits(name, CertifiedHosts.normal(found)));
    // Reverse DNS comes last, because many name servers drop its queries.
    return lookup.listedNames(address.get()).stream().anyMatch(isCertified)
        || callers.check(
            String.join(",", names) + " for " + remote,
            () ->
                names.stream()
                    .filter(name -> !name.isEmpty() && !name.startsWith("*"))
                    .flatMap(name -> lookup.addressesOf(name).stream())
                    .anyMatch(found -> Arrays.equals(found, address.get())))
        || callers.check(
            remote + " for " + String.join(",", names),
            () -> lookup.namesOf(address.get()).anyMatch(isCertified));
  }

  /** In this check only, etcd lets a wildcard stand for several labels. */
  private static boolean fits(String certified, String name) {
    return certified.startsWith("*.")
        ? name.endsWith(certified.substring(1))
        : name.equals(certified);
  }
}
