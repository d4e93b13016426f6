package dev.keelson.tls;

import static dev.keelson.tls.AlternativeNames.DNS_NAME;
import static dev.keelson.tls.AlternativeNames.EMAIL;
import static dev.keelson.tls.AlternativeNames.IP_ADDRESS;
import static dev.keelson.tls.AlternativeNames.URI;
import static dev.keelson.tls.DerReader.require;

import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/**
 * The names that a CA may certify. As in Go, the constraints apply to alternative names only, and
 * never to the subject or its common name.
 */
final class NameConstraints {
  /** Limits the work that one certificate of a chain can cause. */
  private static final int MAX_COMPARISONS = 250_000;

  /** A quoted or an unquoted local part, and the domain (RFC 5321, 4.1.2). */
  private static final Pattern MAILBOX =
      Pattern.compile(
          "(?:\"((?:[^\"\\\\\\x00\\t\\n\\r]|\\\\[^\\x00\\n\\r])*+)\""
              + "|((?:[\\w!#$%&'*+/=?^`{|}~.-]|\\\\.)++))@(.*)",
          Pattern.DOTALL);

  private final Subtrees permitted = new Subtrees();
  private final Subtrees excluded = new Subtrees();
  private boolean hasUnknownTypes;
  private int count;

  private static final class Subtrees {
    final List<String> domains = new ArrayList<>();
    final List<String> uriDomains = new ArrayList<>();
    final List<String> emails = new ArrayList<>();

    /** Each is an address followed by its mask. */
    final List<byte[]> networks = new ArrayList<>();
  }

  NameConstraints(DerReader value) throws IOException {
    var lists = value.sequence();
    read(lists.optional(DerElement.CONTEXT).orElse(new byte[0]), permitted);
    read(lists.optional(DerElement.CONTEXT + 1).orElse(new byte[0]), excluded);
    require(count > 0 && !lists.hasNext() && !value.hasNext(), "invalid name constraints");
  }

  private void read(byte[] list, Subtrees into) throws IOException {
    for (var subtrees = new DerReader(list); subtrees.hasNext(); count++) {
      var base = subtrees.sequence().next();
      switch (base.tag()) {
        case DNS_NAME -> into.domains.add(domain(base));
        case URI -> {
          require(CertifiedHosts.address(domain(base)).isEmpty(), "URI constraint is an address");
          into.uriDomains.add(domain(base));
        }
        case EMAIL -> {
          String text = AlternativeNames.ascii(base.content());
          into.emails.add(text.contains("@") ? mailbox(text) : domain(base));
        }
        case IP_ADDRESS -> into.networks.add(network(base.content()));
        default -> hasUnknownTypes = true;
      }
    }
  }

  private static String domain(DerElement base) throws IOException {
    String domain = AlternativeNames.ascii(base.content());
    String labels = domain.length() > 1 && domain.startsWith(".") ? domain.substring(1) : domain;
    require(AlternativeNames.isDomain(labels), "invalid name constraint '" + domain + "'");
    return lower(domain);
  }

  private static byte[] network(byte[] bytes) throws IOException {
    require(bytes.length == 8 || bytes.length == 32, "invalid IP address constraint");
    // A mask of leading ones is a negative power of two, or zero.
    var mask = new BigInteger(bytes, bytes.length / 2, bytes.length / 2);
    require(mask.signum() <= 0 && mask.negate().bitCount() <= 1, "invalid IP address mask");
    return bytes;
  }

  /** Returns an email address without quoting, and with its domain in lower case. */
  private static String mailbox(String address) throws IOException {
    var parts = MAILBOX.matcher(address);
    String problem = "invalid email address '" + address + "'";
    require(parts.matches() && AlternativeNames.isDomain(parts.group(3)), problem);
    boolean quoted = parts.group(1) != null;
    String local = parts.group(quoted ? 1 : 2).replaceAll("(?s)\\\\(.)", "$1");
    require(quoted || !("." + local + ".").contains(".."), problem);
    require(!parts.group(3).contains("@"), problem);
    return local + "@" + lower(parts.group(3));
  }

  /** Whether a constraint has a type that is not enforced, such as a directory name. */
  boolean hasUnknownTypes() {
    return hasUnknownTypes;
  }

  /** Throws an exception that names the first name which is not allowed. */
  void check(AlternativeNames names) throws IOException {
    require(
        (long) count * names.count() <= MAX_COMPARISONS,
        "checking the names needs more than " + MAX_COMPARISONS + " comparisons");
    for (byte[] address : names.addresses()) {
      // An IPv4-mapped address matches the IPv4 host, so an IPv4 exclusion must apply to it.
      byte[] host = CertifiedHosts.unmapped(address);
      if (!allows(
          permitted.networks,
          excluded.networks,
          (net, ban) -> contains(net, address) || (ban && contains(net, host)))) {
        throw notAllowed(CertifiedHosts.text(address));
      }
    }
    for (String name : names.dnsNames()) {
      require(AlternativeNames.isDomain(name), "invalid DNS name '" + name + "'");
      checkDomain(name, permitted.domains, excluded.domains);
    }
    for (String uri : names.uris()) {
      String host = AlternativeNames.hostOf(uri);
      require(
          !host.isEmpty()
              && !host.startsWith("[")
              && AlternativeNames.isDomain(host)
              && CertifiedHosts.address(host).isEmpty(),
          "the URI '" + uri + "' has no domain");
      checkDomain(host, permitted.uriDomains, excluded.uriDomains);
    }
    for (String email : names.emails()) {
      String mailbox = mailbox(email);
      String domain = mailbox.substring(mailbox.lastIndexOf('@') + 1);
      if (!allows(
          permitted.emails,
          excluded.emails,
          (base, ban) -> base.contains("@") ? base.equals(mailbox) : covers(base, domain, ban))) {
        throw notAllowed(email);
      }
    }
  }

  private static void checkDomain(String name, List<String> permitted, List<String> excluded)
      throws IOException {
    String domain = lower(name);
    if (!allows(permitted, excluded, (base, ban) -> covers(base, domain, ban))) {
      throw notAllowed(name);
    }
  }

  /** The second argument of {@code matches} says whether the constraint is an exclusion. */
  private static <T> boolean allows(
      List<T> permitted, List<T> excluded, BiPredicate<T, Boolean> matches) {
    return (permitted.isEmpty() || permitted.stream().anyMatch(one -> matches.test(one, false)))
        && excluded.stream().noneMatch(one -> matches.test(one, true));
  }

  private static boolean covers(String base, String name, boolean isExclusion) {
    if (base.isEmpty()
        || name.equals(base)
        || name.endsWith(base.startsWith(".") ? base : "." + base)) {
      return true;
    }
    // A wildcard is excluded if it could match an excluded host.
    return isExclusion
        && name.startsWith("*")
        && name.contains(".")
        && base.contains(".")
        && name.substring(name.indexOf('.')).equals(base.substring(base.indexOf('.')));
  }

  private static boolean contains(byte[] network, byte[] address) {
    int length = address.length;
    if (network.length != 2 * length
        || CertifiedHosts.unmapped(address).length
            != CertifiedHosts.unmapped(Arrays.copyOf(network, length)).length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (((network[i] ^ address[i]) & network[length + i]) != 0) {
        return false;
      }
    }
    return true;
  }

  private static IOException notAllowed(String name) {
    return new IOException("'" + name + "' is not allowed");
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
