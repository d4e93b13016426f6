package dev.keelson.tls;

import static dev.keelson.tls.DerReader.require;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The policy extensions of a certificate, and their validation (RFC 5280, 6.1). Any policy is
 * acceptable, so a chain fails only if it requires an explicit policy and has none in common.
 * Policies are identified by their encoding, because their numbers can be of any size.
 */
final class CertificatePolicies {
  private static final String ANY = "551d2000";
  private static final long UNLIMITED = Long.MAX_VALUE;

  private final Set<String> policies = new HashSet<>();
  private final Map<String, Set<String>> mappings = new HashMap<>();
  private long requireExplicit = UNLIMITED;
  private long inhibitMapping = UNLIMITED;
  private long inhibitAny = UNLIMITED;

  void readPolicies(DerReader value) throws IOException {
    for (var list = value.sequence(); list.hasNext(); ) {
      require(policies.add(policy(list.sequence())), "duplicate certificate policy");
    }
  }

  void readMappings(DerReader value) throws IOException {
    for (var list = value.sequence(); list.hasNext(); ) {
      var pair = list.sequence();
      mappings.computeIfAbsent(policy(pair), from -> new HashSet<>()).add(policy(pair));
    }
  }

  void readConstraints(DerReader value) throws IOException {
    var fields = value.sequence();
    requireExplicit = fields.nextIs(0x80) ? limit(fields.number(0x80)) : UNLIMITED;
    inhibitMapping = fields.nextIs(0x81) ? limit(fields.number(0x81)) : UNLIMITED;
  }

  void readInhibitAny(DerReader value) throws IOException {
    inhibitAny = limit(value.number(DerElement.INTEGER));
  }

  private static long limit(long value) {
    return value < 0 ? UNLIMITED : value;
  }

  private static String policy(DerReader reader) throws IOException {
    byte[] oid = reader.next(DerReader.OID).content();
    require(oid.length > 0 && oid[oid.length - 1] >= 0, "invalid certificate policy");
    for (int i = 0; i < oid.length; i++) {
      require(oid[i] != (byte) 0x80 || (i > 0 && oid[i - 1] < 0), "invalid certificate policy");
    }
    return HexFormat.of().formatHex(oid);
  }

  /** Validates a path that starts with the leaf. The extensions of its root do not count. */
  static boolean allow(List<ParsedCertificate> path) {
    long explicit = UNLIMITED;
    long mapping = UNLIMITED;
    long any = UNLIMITED;
    // The policies that the next certificate can continue. Null policy trees are empty sets.
    Set<String> expected = Set.of(ANY);
    boolean allHavePolicies = true;
    for (int i = path.size() - 2; i >= 0; i--) {
      var own = path.get(i).extensions().policies();
      boolean selfIssued = i > 0 && path.get(i).subject().equals(path.get(i).issuer());
      allHavePolicies &= !own.policies.isEmpty();
      expected = own.continuing(expected, any > 0 || selfIssued);
      if (i == 0) {
        return !expected.isEmpty() || (explicit > 1 && own.requireExplicit != 0);
      }
      if (allHavePolicies && mapping > 0 && own.mapsAnyPolicy()) {
        return false;
      }
      expected = own.mapped(expected, mapping > 0);
      int step = selfIssued ? 0 : 1;
      explicit = Math.min(Math.max(explicit - step, 0), own.requireExplicit);
      mapping = Math.min(Math.max(mapping - step, 0), own.inhibitMapping);
      any = Math.min(Math.max(any - step, 0), own.inhibitAny);
    }
    return true;
  }

  private Set<String> continuing(Set<String> expected, boolean anyCounts) {
    var valid = new HashSet<>(policies);
    valid.remove(ANY);
    if (!expected.contains(ANY)) {
      valid.retainAll(expected);
    }
    if (anyCounts && policies.contains(ANY)) {
      valid.addAll(expected);
    }
    return valid;
  }

  private boolean mapsAnyPolicy() {
    return mappings.containsKey(ANY) || mappings.values().stream().anyMatch(to -> to.contains(ANY));
  }

  private Set<String> mapped(Set<String> valid, boolean mappingAllowed) {
    var expected = new HashSet<>(valid);
    expected.removeAll(mappings.keySet());
    mappings.forEach(
        (from, to) -> {
          if (mappingAllowed && (valid.contains(from) || valid.contains(ANY))) {
            expected.addAll(to);
          }
        });
    return expected;
  }
}
