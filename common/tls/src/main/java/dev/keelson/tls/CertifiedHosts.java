package dev.keelson.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The hosts that a certificate is valid for: its alternative names. As Go has it, the common name
 * is none, and a star stands for the whole first label. Unlike the JDK it takes names with an
 * underscore, which containers have.
 */
final class CertifiedHosts {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final int IPV6_BYTES = 16;
  private static final int MAPPED_PREFIX_BYTES = 12;

  private final List<String> names = new ArrayList<>();
  private final List<byte[]> addresses = new ArrayList<>();

  CertifiedHosts(X509Certificate certificate) throws CertificateParsingException {
    var all = certificate.getSubjectAlternativeNames();
    for (var entry : all == null ? List.<List<?>>of() : all) {
      var kind = entry.get(0);
      String value = String.valueOf(entry.get(1));
      if (kind.equals(DNS_NAME)) {
        names.add(normal(value));
      } else if (kind.equals(IP_ADDRESS)) {
        address(value).ifPresent(addresses::add);
      }
    }
  }

  private static String normal(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }

  /** The bytes of an address; those of IPv4 also where it is written as IPv6. */
  static Optional<byte[]> address(String text) {
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
    if (bytes != null && bytes.length == IPV6_BYTES && isMapped(bytes)) {
      return Optional.of(Arrays.copyOfRange(bytes, MAPPED_PREFIX_BYTES, IPV6_BYTES));
    }
    return Optional.ofNullable(bytes);
  }

  private static boolean isMapped(byte[] ipv6) {
    var prefix = new byte[MAPPED_PREFIX_BYTES];
    prefix[MAPPED_PREFIX_BYTES - 1] = (byte) 0xff;
    prefix[MAPPED_PREFIX_BYTES - 2] = (byte) 0xff;
    return Arrays.equals(prefix, Arrays.copyOf(ipv6, MAPPED_PREFIX_BYTES));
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
    return names.stream().anyMatch(pattern -> matches(pattern, name));
  }

  /** Like {@link #cover} for a DNS name, but without Netty, which commands do not load. */
  static boolean coversName(X509Certificate certificate, String host) {
    try {
      var all = certificate.getSubjectAlternativeNames();
      return all != null
          && all.stream()
              .filter(entry -> entry.get(0).equals(DNS_NAME))
              .anyMatch(entry -> matches(normal(String.valueOf(entry.get(1))), normal(host)));
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  private static boolean matches(String pattern, String name) {
    if (!pattern.startsWith("*.")) {
      return pattern.equals(name);
    }
    int dot = name.indexOf('.');
    return dot > 0 && name.substring(dot).equals(pattern.substring(1));
  }

  @Override
  public String toString() {
    var all = new ArrayList<>(names);
    addresses.forEach(bytes -> all.add(NetUtil.bytesToIpAddress(bytes)));
    return all.isEmpty() ? "no host" : String.join(", ", all);
  }
}
