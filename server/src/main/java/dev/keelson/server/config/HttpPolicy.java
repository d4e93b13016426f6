package dev.keelson.server.config;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the client port allows over HTTP.
 *
 * @param origins of foreign pages that may use the JSON gateway; {@code *} for all (GW13); see
 *     {@link #NONE} and {@link #LOOPBACK}
 * @param hosts that a request may name; {@code *} for all (GW14)
 * @param gateway whether the API is served as JSON
 * @param advertisedHosts the host names in this member's client URLs, other than localhost
 */
public record HttpPolicy(
    Set<String> origins,
    Set<String> hosts,
    boolean gateway,
    Console console,
    Set<String> advertisedHosts) {
  public static final String ANY = "*";

  /**
   * As an origin: allows no page, and refuses the pages that are not allowed on every path. That
   * includes pages whose own host name resolves to this member (DNS rebinding).
   */
  public static final String NONE = "none";

  /** As {@link #NONE}, but allows pages that are served from a loopback address. */
  public static final String LOOPBACK = "loopback";

  private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[^/?#\\s]+");

  /** Allows everything, which is the default. */
  public static final HttpPolicy OPEN = new HttpPolicy(Set.of(ANY), Set.of(ANY));

  /** Where the web console is served. */
  public enum Console {
    EVERYWHERE,
    /** On loopback listeners, and on all listeners while authentication is enabled. */
    WHERE_PROTECTED,
    /** As {@link #WHERE_PROTECTED}, and over TLS, which requires a client certificate. */
    WHERE_PROTECTED_OR_TLS,
    NOWHERE
  }

  public HttpPolicy {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
    advertisedHosts = Set.copyOf(advertisedHosts);
  }

  /** With the default for the console. */
  public HttpPolicy(Set<String> origins, Set<String> hosts, boolean gateway) {
    this(origins, hosts, gateway, Console.WHERE_PROTECTED, Set.of());
  }

  /** With the gateway. */
  public HttpPolicy(Set<String> origins, Set<String> hosts) {
    this(origins, hosts, true);
  }

  /** Whether the text is a valid element of {@code --cors}. */
  public static boolean isValidOrigin(String text) {
    return Set.of(ANY, NONE, LOOPBACK).contains(text) || ORIGIN.matcher(text).matches();
  }
}
