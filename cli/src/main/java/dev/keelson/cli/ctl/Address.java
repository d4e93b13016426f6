package dev.keelson.cli.ctl;

import dev.keelson.api.net.Hosts;
import dev.keelson.cli.ctl.print.RawText;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * An endpoint in any spelling that etcd's Go client accepts.
 *
 * @param scheme in lower case; empty if there is none
 * @param authority {@code host:port}; not checked. For a socket file, a name that stands for it
 */
record Address(String scheme, String authority, Optional<Path> socket) {
  private static final int LAST_PORT = 65_535;

  static Address of(String endpoint) {
    if (endpoint.startsWith("unix:") || endpoint.startsWith("unixs:")) {
      int colon = endpoint.indexOf(':');
      String file =
          endpoint.substring(endpoint.startsWith("//", colon + 1) ? colon + 3 : colon + 1);
      return new Address(
          endpoint.substring(0, colon), authorityOf(file), Optional.of(RawText.path(file)));
    }
    int slashes = endpoint.indexOf("://");
    String scheme = slashes < 0 ? "" : endpoint.substring(0, slashes).toLowerCase(Locale.ROOT);
    int from = slashes < 0 ? 0 : slashes + "://".length();
    int to = from;
    while (to < endpoint.length() && "/?#".indexOf(endpoint.charAt(to)) < 0) {
      to++;
    }
    from = Math.max(from, endpoint.lastIndexOf('@', to - 1) + 1);
    String authority = Hosts.decodeZone(endpoint.substring(from, to));
    return new Address(
        scheme, authority.startsWith(":") ? "localhost" + authority : authority, Optional.empty());
  }

  /**
   * As in etcd, the certificate must be valid for the file's name without a port. The number in the
   * port's position distinguishes files of the same name.
   */
  private static String authorityOf(String file) {
    String host = file.substring(file.lastIndexOf('/') + 1).replaceFirst(":.*", "");
    return (host.isEmpty() ? "localhost" : host) + ":" + (file.hashCode() & Integer.MAX_VALUE);
  }

  boolean requiresTls() {
    return scheme.equals("https") || scheme.equals("unixs");
  }

  boolean forbidsTls() {
    return scheme.equals("http");
  }

  boolean isValid() {
    if (socket.isPresent()) {
      return !socket.get().toString().isEmpty();
    }
    int colon = authority.lastIndexOf(':');
    try {
      int port = Integer.parseUnsignedInt(authority.substring(colon + 1));
      boolean known = scheme.isEmpty() || requiresTls() || forbidsTls();
      return known && colon > 0 && port >= 1 && port <= LAST_PORT;
    } catch (NumberFormatException e) {
      return false;
    }
  }
}
