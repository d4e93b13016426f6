package dev.keelson.api.net;

import com.google.common.net.InetAddresses;
import dev.keelson.api.quota.ClientSelector;
import java.util.Optional;

/** Reads, prints and matches selectors of clients: {@code NAME}, {@code ADDRESS} or both with @. */
public final class ClientSelectors {
  private static final String LOCAL = "local";
  private static final int MAX_NAME_CHARACTERS = 128;

  private ClientSelectors() {}

  /**
   * Parses a client as the commands print it. A name that looks like an address needs a final @.
   *
   * @throws IllegalArgumentException with the reason and an example
   */
  public static ClientSelector parse(String text) {
    int at = text.lastIndexOf('@');
    String last = text.substring(at + 1);
    var selector = ClientSelector.newBuilder();
    // A mistyped address, or one with a port or mask, must not become a name that matches nobody.
    if (last.isEmpty()
        || address(last).isPresent()
        || last.matches("\\d+\\.\\d[\\d.:/*]*|\\[.*|.*::.*")) {
      selector.setName(text.substring(0, Math.max(0, at))).setAddress(last);
    } else {
      selector.setName(text);
    }
    return canonical(selector.build());
  }

  /**
   * Returns the selector with its address as members record it, and without unknown fields.
   *
   * @throws IllegalArgumentException with the reason and an example
   */
  public static ClientSelector canonical(ClientSelector selector) {
    String name = selector.getName();
    String given = selector.getAddress();
    if (name.isEmpty() && given.isEmpty()) {
      throw invalid("it has neither a name nor an address");
    }
    if (name.length() > MAX_NAME_CHARACTERS) {
      throw invalid("the name is longer than " + MAX_NAME_CHARACTERS + " characters");
    }
    String address =
        given.isEmpty()
            ? ""
            : address(given)
                .orElseThrow(
                    () -> invalid("the address must be one IP address, without a port or mask"));
    return ClientSelector.newBuilder().setName(name).setAddress(address).build();
  }

  private static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException(
        "invalid client: " + reason + "; examples: billing, 10.0.0.7, billing@10.0.0.7");
  }

  private static Optional<String> address(String text) {
    if (text.equals(LOCAL)) {
      return Optional.of(LOCAL);
    }
    String bare = withoutZone(text);
    return InetAddresses.isInetAddress(bare)
        ? Optional.of(InetAddresses.forString(bare).getHostAddress())
        : Optional.empty();
  }

  /** The zone of a link-local address names an interface, which differs between members. */
  private static String withoutZone(String address) {
    int zone = address.indexOf('%');
    return zone < 0 ? address : address.substring(0, zone);
  }

  /** Returns a text that {@link #parse} reads as this canonical selector. */
  public static String text(ClientSelector selector) {
    String name = selector.getName();
    if (name.isEmpty()) {
      return selector.getAddress();
    }
    return selector.getAddress().isEmpty() && isReadAsName(name)
        ? name
        : name + "@" + selector.getAddress();
  }

  private static boolean isReadAsName(String text) {
    try {
      return parse(text).getName().equals(text);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Whether a canonical selector includes the client with this name and address. */
  public static boolean matches(ClientSelector selector, String name, String address) {
    return (selector.getName().isEmpty() || selector.getName().equals(name))
        && (selector.getAddress().isEmpty() || selector.getAddress().equals(withoutZone(address)));
  }
}
