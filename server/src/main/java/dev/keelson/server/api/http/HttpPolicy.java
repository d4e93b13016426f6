package dev.keelson.server.api.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.HashMap;
import java.util.Map;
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

  /** Never resolves a name: the owner of a name decides what it resolves to. */
  private static final Pattern LOOPBACK_ORIGIN =
      Pattern.compile("https?://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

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

  /**
   * Whether the request comes from a web page that must not use this port. Browsers send forms,
   * plain text and WebSocket handshakes without a preflight, so hiding the response prevents no
   * write. They add the Origin header to all of these, even if the page's own name resolves to this
   * port (DNS rebinding).
   */
  boolean refusesOrigin(HttpHeaders request) {
    return origins.contains(LOOPBACK)
        && !request.getAll(HttpHeaderNames.ORIGIN).stream().allMatch(this::allowsOrigin);
  }

  /** The response to a request that {@link #refusesOrigin} refuses. */
  static HttpReply originRefusal() {
    return HttpReply.plain(
        403,
        "Request refused: the origin of this web page is not a loopback address and is not listed"
            + " in --cors.\n");
  }

  private boolean allowsOrigin(String origin) {
    return origins.contains(ANY)
        || isNamed(origin)
        || (origins.contains(LOOPBACK) && LOOPBACK_ORIGIN.matcher(origin).matches());
  }

  private boolean isNamed(String origin) {
    return !origin.equals(LOOPBACK) && origins.contains(origin);
  }

  /** The CORS headers of an answer; none for a page that may not read it. */
  Map<String, String> crossOriginHeaders(HttpHeaders request) {
    var headers = new HashMap<String, String>();
    String origin = request.get(HttpHeaderNames.ORIGIN, "");
    if (origins.contains(ANY)) {
      headers.put("Access-Control-Allow-Origin", ANY);
    } else {
      headers.put("Vary", "Origin"); // otherwise a cache would serve one origin's answer to another
      if (!allowsOrigin(origin)) {
        return headers;
      }
      headers.put("Access-Control-Allow-Origin", origin);
    }
    headers.put("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
    headers.put("Access-Control-Allow-Headers", "accept, content-type, authorization");
    return headers;
  }

  /**
   * Whether the client's certificate may speak for this request. A browser shows it for any page
   * that sends one here; only a page whose origin is named may use it.
   */
  boolean trustsCertificate(HttpHeaders request) {
    return !request.contains(HttpHeaderNames.ORIGIN)
        || isNamed(request.get(HttpHeaderNames.ORIGIN));
  }

  /**
   * Checks the requested host, against pages whose own name resolves to this port (DNS rebinding).
   *
   * @param host without port
   */
  boolean allowsHost(String host) {
    return hosts.contains(ANY) || hosts.contains(host);
  }

  /** The host that the request names. */
  static String hostOf(HttpHeaders request) {
    String host = request.get(HttpHeaderNames.HOST, "");
    int bracket = host.indexOf(']');
    if (host.startsWith("[") && bracket > 0) {
      return host.substring(1, bracket);
    }
    int colon = host.indexOf(':');
    return colon >= 0 ? host.substring(0, colon) : host;
  }
}
