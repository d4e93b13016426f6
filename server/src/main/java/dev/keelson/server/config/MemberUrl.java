package dev.keelson.server.config;

import dev.keelson.api.net.Hosts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * An address of a member, as in flags and the member list: {@code http://host:port}, or {@code
 * unix:///path} for a socket that is a file.
 *
 * @param scheme http or unix, https or unixs with TLS
 * @param host a name, an IPv4 address, an IPv6 address without its brackets and with its zone as it
 *     was written, or the socket's path
 * @param port 0 only for a listener that may choose its port, and for a socket that is a file
 */
public record MemberUrl(String scheme, String host, int port) {
  private static final int MAX_PORT = 65_535;

  /** The kernel's limit for the path of a socket. */
  private static final int MAX_SOCKET_PATH_BYTES = 107;

  private static final String EVERY_IPV6 = "0:0:0:0:0:0:0:0";
  private static final Pattern IPV4 =
      Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)(?:\\.(?!$)|$)){4}");
  private static final Pattern IPV6 = Pattern.compile("(?=.*:.*:)[0-9a-fA-F:.]+(?:%[\\w.~-]+)?");
  private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9_]([A-Za-z0-9_.-]*)");

  /**
   * Parses one URL. The exception's message says what is wrong; the caller adds which flag it was
   * in.
   */
  static MemberUrl parse(String text) throws ConfigException {
    int separator = text.indexOf("://");
    String scheme = text.substring(0, Math.max(0, separator)).toLowerCase(Locale.ROOT);
    return switch (scheme) {
      case "http", "https" -> parseHostAndPort(scheme, text.substring(separator + 3));
      case "unix", "unixs" -> parseSocketFile(scheme, text.substring(separator + 3));
      default -> throw ConfigException.invalid("must have the form http://host:port");
    };
  }

  private static MemberUrl parseHostAndPort(String scheme, String rest) throws ConfigException {
    // A final slash is accepted; a path would mean a server behind a proxy.
    String authority = rest.endsWith("/") ? rest.substring(0, rest.length() - 1) : rest;
    if (authority.contains("/") || authority.contains("?") || authority.contains("#")) {
      throw ConfigException.invalid("must not have a path; use " + scheme + "://host:port");
    }
    int colon = authority.lastIndexOf(':');
    boolean insideBrackets = colon < authority.lastIndexOf(']');
    if (colon < 1 || insideBrackets) {
      throw ConfigException.invalid("has no port; use " + scheme + "://host:port");
    }
    return new MemberUrl(
        scheme, host(authority.substring(0, colon)), port(authority.substring(colon + 1)));
  }

  private static MemberUrl parseSocketFile(String scheme, String path) throws ConfigException {
    if (path.isEmpty()) {
      throw ConfigException.invalid("has no path; use " + scheme + ":///path");
    }
    if (path.getBytes(StandardCharsets.UTF_8).length > MAX_SOCKET_PATH_BYTES) {
      throw ConfigException.invalid(
          "is too long: a Unix socket path is limited to " + MAX_SOCKET_PATH_BYTES + " bytes");
    }
    return new MemberUrl(scheme, path, 0);
  }

  private static String host(String text) throws ConfigException {
    if (text.startsWith("[") && text.endsWith("]")) {
      String address = text.substring(1, text.length() - 1);
      if (IPV6.matcher(address).matches()) {
        return address;
      }
      throw ConfigException.invalid("'" + text + "' is not a valid IPv6 address");
    }
    if (text.contains(":")) {
      throw ConfigException.invalid(
          "an IPv6 address must be enclosed in brackets: http://[::1]:2379");
    }
    if (!HOST_NAME.matcher(text).matches()) {
      throw ConfigException.invalid("'" + text + "' is not a valid host name or IP address");
    }
    return text;
  }

  private static int port(String text) throws ConfigException {
    boolean digits =
        !text.isEmpty() && text.length() <= 5 && text.chars().allMatch(c -> isDigit(c));
    if (!digits || Integer.parseInt(text) > MAX_PORT) {
      throw ConfigException.invalid("port '" + text + "' is not a number from 0 to " + MAX_PORT);
    }
    return Integer.parseInt(text);
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  /** Whether connections to it are encrypted. */
  public boolean isTls() {
    return scheme.equals("https") || scheme.equals("unixs");
  }

  /** Whether it is a socket that is a file, whose path is the host. */
  public boolean isSocketFile() {
    return scheme.startsWith("unix");
  }

  /**
   * Whether a member may listen on it: only on addresses and localhost, which need no name service.
   */
  boolean isAddressOrLocalhost() {
    return isSocketFile() || canonical().isAddress();
  }

  private boolean isAddress() {
    return IPV4.matcher(host).matches() || host.contains(":");
  }

  /** Whether the address means all interfaces. */
  boolean isWildcard() {
    String address = canonical().host;
    return address.equals("0.0.0.0") || address.equals(EVERY_IPV6);
  }

  /** Whether a listener at this address also occupies the other one. Port 0 never conflicts. */
  boolean covers(MemberUrl other) {
    if (isSocketFile() || other.isSocketFile()) {
      return isSocketFile() == other.isSocketFile() && host.equals(other.host);
    }
    if (port == 0 || port != other.port) {
      return false;
    }
    // For 0.0.0.0, Netty listens on all IPv6 addresses too, which include those of IPv4.
    return isWildcard() || canonical().host.equals(other.canonical().host);
  }

  /** Whether both are the same address, or may turn out to be once their names are looked up. */
  boolean mayBe(MemberUrl other) {
    MemberUrl here = canonical();
    MemberUrl there = other.canonical();
    boolean namesMayMeet = port == other.port && !(here.isAddress() && there.isAddress());
    return here.equals(there) || (scheme.equals(other.scheme) && namesMayMeet);
  }

  /** The address for binding or connecting; a name is looked up now. */
  public SocketAddress socketAddress() {
    return isSocketFile()
        ? UnixDomainSocketAddress.of(host)
        : new InetSocketAddress(Hosts.decodeZone(host), port);
  }

  /** The same address in the form used for comparisons: localhost becomes 127.0.0.1. */
  MemberUrl canonical() {
    if (isSocketFile()) {
      return this;
    }
    if (host.contains(":")) {
      // The zone names an interface, which may exist only on another machine.
      int zone = host.contains("%") ? host.indexOf('%') : host.length();
      String address = spelledOut(host.substring(0, zone).toLowerCase(Locale.ROOT));
      return new MemberUrl(scheme, address + Hosts.decodeZone(host.substring(zone)), port);
    }
    String lower = host.toLowerCase(Locale.ROOT);
    return new MemberUrl(scheme, lower.equals("localhost") ? "127.0.0.1" : lower, port);
  }

  /** Expands an IPv6 address: {@code ::1} becomes {@code 0:0:0:0:0:0:0:1}. */
  private static String spelledOut(String ipv6) {
    try {
      // The brackets rule out a DNS lookup.
      return InetAddress.getAllByName("[" + ipv6 + "]")[0].getHostAddress();
    } catch (UnknownHostException e) {
      return ipv6;
    }
  }

  @Override
  public String toString() {
    if (isSocketFile()) {
      return scheme + "://" + host;
    }
    return scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
