package dev.keelson.api.net;

import java.net.NetworkInterface;
import java.net.SocketException;

/** Converts between the spellings of IPv6 addresses in URLs, sockets and gRPC targets. */
public final class Hosts {
  private static final String ESCAPED_PERCENT = "%25";

  private Hosts() {}

  /**
   * Decodes the zone in a URL's host or authority (RFC 6874): {@code fe80::1%25eth0} becomes {@code
   * fe80::1%eth0}. A zone that is not escaped is returned unchanged.
   */
  public static String decodeZone(String host) {
    int percent = host.indexOf('%');
    int zone = percent + ESCAPED_PERCENT.length();
    boolean escaped =
        host.startsWith(ESCAPED_PERCENT, percent)
            && zone < host.length()
            && host.charAt(zone) != ']';
    return escaped ? host.substring(0, percent + 1) + host.substring(zone) : host;
  }

  /**
   * The gRPC target of {@code host:port}, whose zone must be decoded.
   *
   * @throws IllegalArgumentException if the zone needs an interface's index, and there is none
   */
  public static String grpcTarget(String authority) {
    return "dns:///"
        + withParsableZone(authority)
            .replace("%", ESCAPED_PERCENT)
            .replace("[", "%5B")
            .replace("]", "%5D");
  }

  /** gRPC uses java.net.URI, which rejects a zone such as {@code br-lan} but accepts its index. */
  private static String withParsableZone(String authority) {
    int start = authority.indexOf('%') + 1;
    int end = authority.lastIndexOf(']');
    if (start == 0 || end < start || authority.substring(start, end).matches("[\\w.]*")) {
      return authority;
    }
    String name = authority.substring(start, end);
    try {
      NetworkInterface found = NetworkInterface.getByName(name);
      if (found == null) {
        throw new IllegalArgumentException("unknown network interface " + name);
      }
      return authority.substring(0, start) + found.getIndex() + authority.substring(end);
    } catch (SocketException e) {
      throw new IllegalArgumentException("failed to look up network interface " + name, e);
    }
  }
}
