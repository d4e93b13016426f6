package dev.keelson.bench;

import dev.keelson.api.net.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One address of a cluster: {@code host:port}, with or without its scheme. */
record Endpoint(String host, int port) {

  /**
   * Parses a list separated by commas.
   *
   * @param scheme that is spoken: http or https
   * @throws IllegalArgumentException with a message that names the invalid part
   */
  static List<Endpoint> parseAll(String text, String scheme) {
    var endpoints = new ArrayList<Endpoint>();
    for (String part : text.split(",", -1)) {
      var endpoint = parse(part.strip(), scheme);
      if (endpoints.contains(endpoint)) {
        throw new IllegalArgumentException("endpoint " + endpoint + " is listed twice");
      }
      endpoints.add(endpoint);
    }
    return List.copyOf(endpoints);
  }

  static Endpoint parse(String text, String scheme) {
    String rest = text;
    int end = text.indexOf("://");
    if (end >= 0) {
      rest = text.substring(end + 3);
      String name = text.substring(0, end).toLowerCase(Locale.ROOT);
      if (!name.equals(scheme)) {
        throw new IllegalArgumentException(
            "endpoint '%s': the scheme must be %s, not %s; --cacert enables TLS"
                .formatted(text, scheme, name));
      }
    }
    int colon = rest.lastIndexOf(':');
    String host = colon < 0 ? rest : rest.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = Hosts.decodeZone(host.substring(1, host.length() - 1));
    } else if (host.contains(":")) {
      throw new IllegalArgumentException(
          "endpoint '" + text + "': an IPv6 address needs brackets, as in [::1]:2379");
    }
    if (colon < 0 || host.isEmpty() || host.contains("/")) {
      throw new IllegalArgumentException(
          "endpoint '" + text + "' is not host:port, as in 127.0.0.1:2379");
    }
    return new Endpoint(host, port(text, rest.substring(colon + 1)));
  }

  private static int port(String text, String digits) {
    if (digits.matches("[0-9]{1,5}")) {
      int port = Integer.parseInt(digits);
      if (port >= 1 && port <= 65_535) {
        return port;
      }
    }
    throw new IllegalArgumentException(
        "endpoint '" + text + "': the port must be a number from 1 to 65535");
  }

  @Override
  public String toString() {
    return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
  }
}
