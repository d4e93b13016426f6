package dev.keelson.cli.migrate;

import dev.keelson.cli.ctl.Security;
import dev.keelson.server.maintenance.diagnosis.MetricsPage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A client address of a new member, from its metric {@code keelson_client_address}.
 *
 * @param endpoint at which this machine has reached the member
 */
record ClientAddress(String endpoint, String url, Protection protection, String state) {
  /** From the weakest to the strongest. */
  enum Protection {
    NONE("no TLS"),
    TLS("TLS without client certificates"),
    MUTUAL_TLS("mutual TLS");

    final String text;

    Protection(String text) {
      this.text = text;
    }
  }

  static List<ClientAddress> in(MetricsPage metrics, String endpoint) {
    return metrics.named("keelson_client_address").stream()
        .map(
            sample ->
                new ClientAddress(
                    endpoint,
                    sample.label("url"),
                    switch (sample.label("security")) {
                      case "mutual_tls" -> Protection.MUTUAL_TLS;
                      case "tls" -> Protection.TLS;
                      default -> Protection.NONE;
                    },
                    sample.label("state")))
        .filter(address -> address.url.startsWith("http"))
        .toList();
  }

  boolean isTakeover() {
    return !state.equals("listening");
  }

  boolean isLoopback() {
    return resolve(url).stream().anyMatch(InetAddress::isLoopbackAddress);
  }

  /**
   * The URL under which this machine reaches the address; empty for the loopback address of another
   * machine.
   *
   * @param known the old cluster's URLs, whose host names its certificates are valid for
   */
  Optional<String> fromHere(List<String> known) {
    if (isLoopback() && resolve(endpoint).stream().noneMatch(ClientAddress::isLocal)) {
      return Optional.empty();
    }
    String host =
        hostOf(resolve(url).stream().anyMatch(InetAddress::isAnyLocalAddress) ? endpoint : url);
    String direct = host + ":" + portOf(url);
    return Optional.of(
        (protection == Protection.NONE ? "http://" : "https://")
            + known.stream()
                .filter(other -> isSame(other, direct))
                .map(Security::bare)
                .findFirst()
                .orElse(direct));
  }

  static boolean isSame(String url, String other) {
    return portOf(url).equals(portOf(other)) && !Collections.disjoint(resolve(url), resolve(other));
  }

  static String portOf(String url) {
    String authority = Security.bare(url);
    return authority.substring(authority.lastIndexOf(':') + 1);
  }

  private static String hostOf(String url) {
    return Security.bare(url).replaceFirst(":[0-9]+$", "");
  }

  private static List<InetAddress> resolve(String url) {
    try {
      return List.of(InetAddress.getAllByName(hostOf(url)));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  private static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false;
    }
  }
}
