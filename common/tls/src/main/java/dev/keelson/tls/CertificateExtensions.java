package dev.keelson.tls;

import static dev.keelson.tls.DerReader.require;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The extensions of a certificate. Does not change after construction. */
final class CertificateExtensions {
  static final String ALTERNATIVE_NAMES = "2.5.29.17";

  private static final String KEY_USAGE = "2.5.29.15";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String SUBJECT_KEY_ID = "2.5.29.14";
  private static final String AUTHORITY_KEY_ID = "2.5.29.35";
  private static final String AUTHORITY_ACCESS = "1.3.6.1.5.5.7.1.1";
  private static final String ANY_EXTENDED_USAGE = "2.5.29.37.0";
  private static final Set<String> NEVER_CRITICAL =
      Set.of(SUBJECT_KEY_ID, AUTHORITY_KEY_ID, AUTHORITY_ACCESS);
  private static final int CERTIFICATE_SIGNING = 5;
  private static final int KEY_USAGE_BITS = 9;

  private final Map<String, byte[]> values = new HashMap<>();
  private final Set<String> critical = new HashSet<>();
  private final List<String> unsupportedCritical = new ArrayList<>();
  private final List<String> extendedUsages = new ArrayList<>();
  private final CertificatePolicies policies = new CertificatePolicies();
  private AlternativeNames names = AlternativeNames.NONE;
  private Optional<NameConstraints> nameConstraints = Optional.empty();
  private byte[] subjectKeyId = {};
  private byte[] authorityKeyId = {};
  private int keyUsage;
  private boolean isCa;
  private long maxPathLength = Long.MAX_VALUE;

  CertificateExtensions(DerReader list) throws IOException {
    while (list.hasNext()) {
      var extension = list.sequence();
      String id = extension.oid();
      boolean isCritical = extension.flag();
      byte[] value = extension.next(DerElement.OCTET_STRING).content();
      require(values.put(id, value) == null, "duplicate extension " + id);
      require(!isCritical || !NEVER_CRITICAL.contains(id), "extension " + id + " is critical");
      boolean supported = read(id, new DerReader(value));
      if (isCritical) {
        critical.add(id);
        if (!supported) {
          unsupportedCritical.add(id);
        }
      }
    }
  }

  /** Returns whether the extension is fully understood. */
  private boolean read(String id, DerReader value) throws IOException {
    switch (id) {
      case KEY_USAGE -> readKeyUsage(value.bits());
      case BASIC_CONSTRAINTS -> readBasicConstraints(value.sequence());
      case SUBJECT_KEY_ID -> subjectKeyId = value.next(DerElement.OCTET_STRING).content();
      case AUTHORITY_KEY_ID -> authorityKeyId = value.sequence().optional(0x80).orElse(new byte[0]);
      case AUTHORITY_ACCESS -> {
        for (var list = value.sequence(); list.hasNext(); ) {
          var access = list.sequence();
          access.oid();
          access.optional(AlternativeNames.URI);
        }
      }
      case ALTERNATIVE_NAMES -> {
        names = AlternativeNames.read(value);
        return names.count() > 0;
      }
      case "2.5.29.30" -> {
        nameConstraints = Optional.of(new NameConstraints(value));
        return !nameConstraints.get().hasUnknownTypes();
      }
      case "2.5.29.31" -> checkDistributionPoints(value.sequence());
      case "2.5.29.32" -> policies.readPolicies(value);
      case "2.5.29.33" -> policies.readMappings(value);
      case "2.5.29.36" -> policies.readConstraints(value);
      case "2.5.29.54" -> policies.readInhibitAny(value);
      case "2.5.29.37" -> {
        for (var list = value.sequence(); list.hasNext(); ) {
          extendedUsages.add(list.oid());
        }
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private void readKeyUsage(byte[] bits) {
    for (int i = 0; i < Math.min(KEY_USAGE_BITS, 8 * bits.length); i++) {
      keyUsage |= ((bits[i / 8] >> (7 - i % 8)) & 1) << i;
    }
  }

  private void readBasicConstraints(DerReader fields) throws IOException {
    isCa = fields.flag();
    if (fields.nextIs(DerElement.INTEGER)) {
      maxPathLength = fields.number(DerElement.INTEGER);
      require(maxPathLength >= 0, "negative path length");
    }
  }

  private static void checkDistributionPoints(DerReader list) throws IOException {
    while (list.hasNext()) {
      var point = list.sequence();
      if (point.nextIs(DerElement.CONTEXT)) {
        var locations = point.enter(DerElement.CONTEXT).enter(DerElement.CONTEXT);
        while (locations.nextIs(AlternativeNames.URI)) {
          locations.next();
        }
      }
    }
  }

  Map<String, byte[]> values() {
    return values;
  }

  Set<String> critical() {
    return critical;
  }

  List<String> unsupportedCritical() {
    return unsupportedCritical;
  }

  AlternativeNames names() {
    return names;
  }

  Optional<NameConstraints> nameConstraints() {
    return nameConstraints;
  }

  CertificatePolicies policies() {
    return policies;
  }

  byte[] subjectKeyId() {
    return subjectKeyId;
  }

  byte[] authorityKeyId() {
    return authorityKeyId;
  }

  boolean isCa() {
    return isCa;
  }

  long maxPathLength() {
    return maxPathLength;
  }

  boolean hasKeyUsage() {
    return values.containsKey(KEY_USAGE);
  }

  boolean hasKeyUsage(int bit) {
    return (keyUsage & (1 << bit)) != 0;
  }

  /** Go treats a key usage without any bit like a missing one. */
  boolean allowsCertificateSigning() {
    return keyUsage == 0 || hasKeyUsage(CERTIFICATE_SIGNING);
  }

  boolean allows(CertificateProfile.Usage usage) {
    return extendedUsages.isEmpty()
        || extendedUsages.contains(ANY_EXTENDED_USAGE)
        || extendedUsages.contains(usage.identifier());
  }
}
