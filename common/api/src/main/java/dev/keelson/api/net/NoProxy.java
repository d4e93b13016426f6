package dev.keelson.api.net;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The rules of Go's {@code NO_PROXY}. Never resolves a name, and ignores malformed entries. */
final class NoProxy {
  private NoProxy() {}

  /** Whether the host is local or matches an entry of the comma-separated list. */
  static boolean exempts(String list, String host, int port) {
    String name = host.toLowerCase(Locale.ROOT);
    int zone = name.indexOf('%');
    InetAddress address = literal(zone < 0 ? name : name.substring(0, zone));
    return name.equals("localhost")
        || (address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress()))
        || Arrays.stream(list.toLowerCase(Locale.ROOT).split(",", -1))
            .anyMatch(entry -> matches(entry.strip(), name, address, port));
  }

  private static boolean matches(
      String entry, String name, @Nullable InetAddress address, int port) {
    if (entry.equals("*")) {
      return true;
    }
    if (entry.contains("/")) {
      return address != null && inNetwork(entry, address);
    }
    HostAndPort listed;
    try {
      listed = HostAndPort.fromString(entry);
    } catch (IllegalArgumentException e) {
      return false;
    }
    String host = listed.getHost();
    if (host.isEmpty() || listed.getPortOrDefault(port) != port) {
      return false;
    }
    if (address != null) {
      return address.equals(literal(host));
    }
    String domain = host.startsWith("*.") ? host.substring(1) : host;
    return domain.startsWith(".") ? name.endsWith(domain) : ("." + name).endsWith("." + domain);
  }

  private static boolean inNetwork(String cidr, InetAddress address) {
    int slash = cidr.indexOf('/');
    InetAddress network = literal(cidr.substring(0, slash));
    Integer prefix = Ints.tryParse(cidr.substring(slash + 1));
    int bits = address.getAddress().length * Byte.SIZE;
    if (network == null || network.getAddress().length * Byte.SIZE != bits || prefix == null) {
      return false;
    }
    var difference =
        new BigInteger(1, network.getAddress()).xor(new BigInteger(1, address.getAddress()));
    return prefix >= 0 && difference.bitLength() <= bits - prefix;
  }

  private static @Nullable InetAddress literal(String text) {
    return text.indexOf('%') < 0 && InetAddresses.isInetAddress(text)
        ? InetAddresses.forString(text)
        : null;
  }
}
