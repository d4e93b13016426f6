package dev.keelson.api.net;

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

  /** The gRPC target of {@code host:port}, whose zone must be decoded. */
  public static String grpcTarget(String authority) {
    return "dns:///"
        + authority.replace("%", ESCAPED_PERCENT).replace("[", "%5B").replace("]", "%5D");
  }
}
