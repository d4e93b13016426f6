package dev.keelson.server.api.http;

import static dev.keelson.server.config.HttpPolicy.ANY;
import static dev.keelson.server.config.HttpPolicy.LOOPBACK;

import dev.keelson.server.config.HttpPolicy;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Applies the configured {@link HttpPolicy} to the Origin and Host headers of a request. */
record RequestPolicy(HttpPolicy policy) {
  /** Never resolves a name: the owner of a name decides what it resolves to. */
  private static final Pattern LOOPBACK_ORIGIN =
      Pattern.compile("https?://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

  /**
   * Whether the request comes from a web page that must not use this port. Browsers send forms,
   * plain text and WebSocket handshakes without a preflight, so hiding the response prevents no
   * write. They add the Origin header to all of these, even if the page's own name resolves to this
   * port (DNS rebinding).
   */
  boolean refusesOrigin(HttpHeaders request) {
    return policy.origins().contains(LOOPBACK)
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
    return policy.origins().contains(ANY)
        || isNamed(origin)
        || (policy.origins().contains(LOOPBACK) && LOOPBACK_ORIGIN.matcher(origin).matches());
  }

  private boolean isNamed(String origin) {
    return !origin.equals(LOOPBACK) && policy.origins().contains(origin);
  }

  /** The CORS headers of an answer; none for a page that may not read it. */
  Map<String, String> crossOriginHeaders(HttpHeaders request) {
    var headers = new HashMap<String, String>();
    String origin = request.get(HttpHeaderNames.ORIGIN, "");
    if (policy.origins().contains(ANY)) {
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
    return policy.hosts().contains(ANY) || policy.hosts().contains(host);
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
