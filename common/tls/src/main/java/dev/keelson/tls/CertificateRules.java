package dev.keelson.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;

/**
 * What a certificate must fulfil beside its signature: it is not revoked, has an allowed name, and
 * is valid for the host that it comes from.
 */
record CertificateRules(List<X509CRL> revocations, TlsSettings.Allowed allowed, HostLookup lookup) {
  CertificateRules {
    revocations = List.copyOf(revocations);
  }

  /** TL3, TL4: for both sides of a connection. */
  void check(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      if (revocations.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateException(
            "the certificate with serial number "
                + certificate.getSerialNumber().toString(16)
                + " is revoked");
      }
    }
    String commonName = CommonName.of(chain[0]).orElse("");
    if (!allowed.commonNames().isEmpty() && !allowed.commonNames().contains(commonName)) {
      throw new CertificateException("the common name '" + commonName + "' is not allowed");
    }
    var hosts = new CertifiedHosts(chain[0]);
    if (!allowed.hostNames().isEmpty() && allowed.hostNames().stream().noneMatch(hosts::cover)) {
      throw new CertificateException(
          "the certificate is valid for " + hosts + ", which is not allowed");
    }
  }

  /** The host that was dialled must be one of the certificate's. */
  static void checkDialled(X509Certificate certificate, String host) throws CertificateException {
    var hosts = new CertifiedHosts(certificate);
    if (!hosts.cover(host)) {
      throw new CertificateException("the certificate is valid for " + hosts + ", not for " + host);
    }
  }

  /** TL5: a peer's certificate must fit the address that it comes from, if it names any host. */
  void checkCaller(X509Certificate certificate, String remote) throws CertificateException {
    var hosts = new CertifiedHosts(certificate);
    if (allowed.anyAddress()
        || (hosts.names().isEmpty() && !hosts.hasAddresses())
        || hosts.cover(remote)
        || leadsTo(hosts, remote)) {
      return;
    }
    throw new CertificateException(
        "the certificate is valid for " + hosts + ", but the connection comes from " + remote);
  }

  private boolean leadsTo(CertifiedHosts hosts, String remote) throws CertificateParsingException {
    var address = CertifiedHosts.address(remote);
    if (address.isEmpty() || hosts.names().isEmpty()) {
      return false;
    }
    return hosts.cover(lookup.nameOf(address.get()))
        || hosts.names().stream()
            .filter(name -> !name.startsWith("*"))
            .flatMap(name -> lookup.addressesOf(name).stream())
            .anyMatch(found -> Arrays.equals(found, address.get()));
  }
}
