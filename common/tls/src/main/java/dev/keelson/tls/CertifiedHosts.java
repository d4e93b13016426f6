package dev.keelson.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The hosts that a certificate is valid for: its alternative names. As Go has it, the common name
 * is none, and a star stands for the whole first label. Unlike the JDK it takes names with an
 * underscore, which containers have.
 */
final class CertifiedHosts {
  private static final byte[] MAPPED_PREFIX = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};
  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");
  private static final Pattern IPV6 =
      Pattern.compile("\\[?(\\p{XDigit}*:[\\p{XDigit}:.]+)(?:%[^]]+)?]?");
  private static final Pattern LABEL = Pattern.compile("\\w[\\w-]*");

  private final List<String> names;
  private final List<byte[]> addresses;

  CertifiedHosts(ParsedCertificate certificate) {
    var all = certificate.extensions().names();
    names = all.dnsNames().stream().map(CertifiedHosts::lower).toList();
    addresses = all.addresses().stream().map(CertifiedHosts::unmapped).toList();
  }

  /** Only ASCII letters change, so that no other character can turn into one. */
  private static String lower(String name) {
    var lower = new StringBuilder();
    name.chars().forEach(c -> lower.append((char) (c >= 'A' && c <= 'Z' ? c + 'a' - 'A' : c)));
    return lower.toString();
  }

  /** Returns a host name in lower case and without a final dot. */
  static String normal(String name) {
    return lower(name.endsWith(".") ? name.substring(0, name.length() - 1) : name);
  }

  /** The bytes of an address; those of IPv4 also where it is written as IPv6. */
  static Optional<byte[]> address(String text) {
    var ipv6 = IPV6.matcher(text);
    try {
      // Neither form of literal causes a lookup.
      if (ipv6.matches()) {
        return Optional.of(InetAddress.getByName("[" + ipv6.group(1) + "]").getAddress());
      }
      return IPV4.matcher(text).matches()
          ? Optional.of(InetAddress.getByName(text).getAddress())
          : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** Returns the IPv4 address inside an IPv4-mapped address, and any other address unchanged. */
  static byte[] unmapped(byte[] address) {
    int prefix = MAPPED_PREFIX.length;
    return address.length > prefix && Arrays.equals(address, 0, prefix, MAPPED_PREFIX, 0, prefix)
        ? Arrays.copyOfRange(address, prefix, address.length)
        : address;
  }

  static String text(byte[] address) {
    return NetUtil.bytesToIpAddress(address);
  }

  List<String> names() {
    return names;
  }

  boolean hasAddresses() {
    return !addresses.isEmpty();
  }

  /** Whether the certificate is valid for a host, which is a name or an address. */
  boolean cover(String host) {
    var address = address(host);
    if (address.isPresent()) {
      return addresses.stream().anyMatch(one -> Arrays.equals(one, address.get()));
    }
    String name = normal(host);
    return !name.isEmpty()
        && (names.contains(lower(host))
            || (isHostName(name) && names.stream().anyMatch(pattern -> matches(pattern, name))));
  }

  private static boolean isHostName(String name) {
    return Arrays.stream(name.split("\\.", -1)).allMatch(LABEL.asMatchPredicate());
  }

  private static boolean matches(String pattern, String name) {
    int dot = name.indexOf('.');
    return pattern.equals(name) || (dot > 0 && pattern.equals("*" + name.substring(dot)));
  }

  @Override
  public String toString() {
    var all = new ArrayList<>(names);
    addresses.forEach(bytes -> all.add(text(bytes)));
    return all.isEmpty() ? "no host" : String.join(", ", all);
  }
}
