package dev.keelson.tls;

import dev.keelson.tls.CertificateProfile.Usage;
import dev.keelson.tls.CertificateRejection.Alert;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One search for a valid path from a certificate to a trusted one, by the rules of Go's {@code
 * crypto/x509}. Unlike in PKIX, the validity, constraints and usages of the trusted certificate
 * count too.
 */
final class PathSearch {
  /** Go's limit. It bounds the signature checks and the depth of the search. */
  static final int MAX_CANDIDATES = 100;

  private final TrustedRoots roots;
  private final List<ParsedCertificate> intermediates;
  private final Usage usage;
  private final Instant now;

  /** Starts with the leaf. */
  private final List<ParsedCertificate> path = new ArrayList<>();

  private int candidates;
  private Optional<CertificateRejection> rejection = Optional.empty();

  private PathSearch(
      TrustedRoots roots, List<ParsedCertificate> intermediates, Usage usage, Instant now) {
    this.roots = roots;
    this.intermediates = intermediates;
    this.usage = usage;
    this.now = now;
  }

  /**
   * Verifies a certificate.
   *
   * @param chain the leaf, followed by any other certificates in any order
   */
  static void verify(List<ParsedCertificate> chain, TrustedRoots roots, Usage usage, Instant now)
      throws CertificateRejection {
    var leaf = chain.get(0);
    if (!leaf.key().isSupported() || chain.stream().anyMatch(one -> one.key().isTooLarge())) {
      throw new CertificateRejection(
          "the " + leaf + " or its chain has a key that is not " + CertificateKey.SUPPORTED);
    }
    new PathSearch(roots, chain.stream().skip(1).distinct().toList(), usage, now).verify(leaf);
  }

  private void verify(ParsedCertificate leaf) throws CertificateRejection {
    checkAlone(leaf);
    path.add(leaf);
    if (roots.named(leaf.subject()).contains(leaf)) {
      checkPath();
    } else if (!extend()) {
      if (candidates > MAX_CANDIDATES) {
        throw new CertificateRejection(
            "the " + leaf + " has no valid path within " + MAX_CANDIDATES + " signature checks");
      }
      throw rejection.orElseGet(
          () ->
              new CertificateRejection(
                  Alert.UNKNOWN_CA,
                  "the %s is not signed by a trusted CA; its issuer is '%s'"
                      .formatted(leaf, leaf.issuer())));
    }
  }

  /** Returns whether the current path can be completed. */
  private boolean extend() {
    var child = path.get(path.size() - 1);
    return tryIssuers(child, roots.named(child.issuer()), true)
        || tryIssuers(child, intermediates, false);
  }

  private boolean tryIssuers(
      ParsedCertificate child, List<ParsedCertificate> pool, boolean trusted) {
    var issuers =
        pool.stream()
            .filter(one -> one.subject().equals(child.issuer()))
            .sorted(Comparator.comparingInt(one -> keyIdRank(child, one)))
            .toList();
    for (var issuer : issuers) {
      if (++candidates > MAX_CANDIDATES) {
        return false;
      }
      if (path.stream().noneMatch(one -> isSameEntity(one, issuer))
          && tryIssuer(child, issuer, trusted)) {
        return true;
      }
    }
    return false;
  }

  private boolean tryIssuer(ParsedCertificate child, ParsedCertificate issuer, boolean trusted) {
    path.add(issuer);
    try {
      if (!isSigned(child, issuer)) {
        return false;
      }
      checkIssuer(issuer, trusted);
      if (trusted) {
        checkPath();
      }
      return trusted || extend();
    } catch (CertificateRejection e) {
      rejection = rejection.or(() -> Optional.of(e));
      return false;
    } finally {
      path.remove(path.size() - 1);
    }
  }

  /** Key identifiers only order the candidates. They never exclude one. */
  private static int keyIdRank(ParsedCertificate child, ParsedCertificate issuer) {
    byte[] wanted = child.extensions().authorityKeyId();
    byte[] found = issuer.extensions().subjectKeyId();
    if (Arrays.equals(wanted, found)) {
      return 0;
    }
    return wanted.length == 0 || found.length == 0 ? 1 : 2;
  }

  /** Detects loops, which CAs that have signed each other would cause. */
  private static boolean isSameEntity(ParsedCertificate one, ParsedCertificate other) {
    return one.subject().equals(other.subject())
        && Arrays.equals(one.key().encoded(), other.key().encoded())
        && Arrays.equals(
            one.getExtensionValue(CertificateExtensions.ALTERNATIVE_NAMES),
            other.getExtensionValue(CertificateExtensions.ALTERNATIVE_NAMES));
  }

  private static boolean isSigned(ParsedCertificate child, ParsedCertificate issuer)
      throws CertificateRejection {
    try {
      return child.isSignedBy(issuer.key());
    } catch (IOException e) {
      throw new CertificateRejection(
          "the signature on the " + child + " is not accepted: " + e.getMessage());
    }
  }

  private void checkAlone(ParsedCertificate certificate) throws CertificateRejection {
    var unsupported = certificate.extensions().unsupportedCritical();
    if (!unsupported.isEmpty()) {
      throw new CertificateRejection(
          "the " + certificate + " has the unsupported critical extension " + unsupported.get(0));
    }
    if (now.isAfter(certificate.notAfter())) {
      throw CertificateRejection.expired(
          "the " + certificate + " has expired: it was valid until " + certificate.notAfter());
    }
    if (now.isBefore(certificate.notBefore())) {
      throw CertificateRejection.notYetValid(
          "the " + certificate + " is not valid yet: it is valid from " + certificate.notBefore());
    }
  }

  private void checkIssuer(ParsedCertificate issuer, boolean trusted) throws CertificateRejection {
    var extensions = issuer.extensions();
    // Certificates before version 3 have no extensions, so only trust can make them CAs.
    if (!extensions.isCa() && !(trusted && issuer.getVersion() < 3)) {
      throw new CertificateRejection(
          "the " + issuer + " cannot sign certificates: its basic constraints lack CA:TRUE");
    }
    if (!extensions.allowsCertificateSigning()) {
      throw new CertificateRejection(
          "the " + issuer + " cannot sign certificates: its key usage lacks keyCertSign");
    }
    checkAlone(issuer);
    if (path.size() - 2 > extensions.maxPathLength()) {
      throw new CertificateRejection(
          "the %s limits the path length to %d intermediate CAs"
              .formatted(issuer, extensions.maxPathLength()));
    }
  }

  private void checkPath() throws CertificateRejection {
    for (int i = 0; i < path.size(); i++) {
      var certificate = path.get(i);
      if (!certificate.extensions().allows(usage)) {
        throw new CertificateRejection(
            "the extended key usage of the %s does not permit %s authentication"
                .formatted(certificate, usage == Usage.CLIENT ? "client" : "server"));
      }
      var constraints = certificate.extensions().nameConstraints();
      try {
        for (int below = 0; below < i && constraints.isPresent(); below++) {
          constraints.get().check(path.get(below).extensions().names());
        }
      } catch (IOException e) {
        throw new CertificateRejection(
            "the name constraints of the " + certificate + " are violated: " + e.getMessage());
      }
    }
    if (!CertificatePolicies.allow(path)) {
      throw new CertificateRejection(
          "the chain of the " + path.get(0) + " violates its policy constraints");
    }
  }
}
