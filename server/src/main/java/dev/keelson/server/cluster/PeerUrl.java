package dev.keelson.server.cluster;

import dev.keelson.api.net.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where a member's peer port is.
 *
 * @param isSecure whether it speaks TLS
 * @param host a name, an IPv4 address, or an IPv6 address without its brackets and with its zone
 *     decoded; or the path of a Unix socket
 * @param port {@link #NO_PORT} for a Unix socket
 */
public record PeerUrl(boolean isSecure, String host, int port) {
  private static final int MAX_PORT = 65535;
  private static final int NO_PORT = -1;

  /** As in etcd, {@code unix://name:1} is the file {@code name:1} in the working directory. */
  private static final Pattern SOCKET_FILE = Pattern.compile("unixs?://([^\\p{Cntrl},]{1,107})");

  /** Not by {@link java.net.URI}: it knows no host with an underscore, and containers have them. */
  private static final Pattern FORM =
      Pattern.compile(
          "(?i)http(s)?://(?:\\[([0-9a-f:.]+(?:%[\\w.~-]+)?)]|([a-z0-9_][a-z0-9_.-]*)):(\\d{1,5})");

  /** Empty if the text is not {@code http://host:port}, https, {@code unix://path} or unixs. */
  public static Optional<PeerUrl> parse(String text) {
    var file = SOCKET_FILE.matcher(text);
    if (file.matches()) {
      return Optional.of(new PeerUrl(text.startsWith("unixs"), file.group(1), NO_PORT));
    }
    var matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String host = matcher.group(2) == null ? matcher.group(3) : Hosts.decodeZone(matcher.group(2));
    int port = Integer.parseInt(matcher.group(4));
    return port > MAX_PORT
        ? Optional.empty()
        : Optional.of(new PeerUrl(matcher.group(1) != null, host, port));
  }

  /** Whether {@link #host} is the path of a Unix socket. */
  public boolean isSocketFile() {
    return port == NO_PORT;
  }

  /** The name that its certificate must have. As in etcd, that of a socket is the file name. */
  public String serverName() {
    return isSocketFile() ? host.replaceAll(".*/|:\\d+$", "") : host;
  }

  /** Whether the text is an https URL. */
  public static boolean isHttps(String text) {
    return parse(text).filter(PeerUrl::isSecure).isPresent();
  }

  /** Whether at least one of the URLs is https. */
  public static boolean anySecure(List<String> urls) {
    return urls.stream().anyMatch(PeerUrl::isHttps);
  }

  @Override
  public String toString() {
    return isSocketFile() ? host : (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}
