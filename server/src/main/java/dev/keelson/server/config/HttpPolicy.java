package dev.keelson.server.config;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the client port allows over HTTP, from etcd's flags.
 *
 * @param origins of pages that may read answers; {@code *} for all (GW13); see {@link #LOOPBACK}
 * @param hosts that a request may name; {@code *} for all (GW14)
 * @param gateway whether the API is served as JSON
 */
public record HttpPolicy(Set<String> origins, Set<String> hosts, boolean gateway) {
  public static final String ANY = "*";

  /**
   * As an origin: allows pages served from a loopback address, and refuses requests from all pages
   * that are not allowed. Without it these are executed, as in etcd, and only the response is
   * hidden.
   */
  public static final String LOOPBACK = "loopback";

  private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[^/?#\\s]+");

  /** Allows everything, which is the default. */
  public static final HttpPolicy OPEN = new HttpPolicy(Set.of(ANY), Set.of(ANY));

  public HttpPolicy {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
  }

  /** With the gateway. */
  public HttpPolicy(Set<String> origins, Set<String> hosts) {
    this(origins, hosts, true);
  }

  /** Whether the text is a valid element of {@code --cors}. */
  public static boolean isValidOrigin(String text) {
    return text.equals(ANY) || text.equals(LOOPBACK) || ORIGIN.matcher(text).matches();
  }
}
