package dev.keelson.server.api.http;

import static dev.keelson.server.config.HttpPolicy.ANY;
import static dev.keelson.server.config.HttpPolicy.LOOPBACK;
import static dev.keelson.server.config.HttpPolicy.NONE;

import dev.keelson.server.config.HttpPolicy;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Applies the configured {@link HttpPolicy} to the Origin and Host headers of a request.
 *
 * <p>Browsers send forms, plain text and WebSocket handshakes without a preflight, so hiding the
 * response prevents no write. They add the Origin header to all of these, even if the page's own
 * name resolves to this port (DNS rebinding). Requests without that header are never refused for
 * their origin.
 */
record RequestPolicy(HttpPolicy policy) {
  /** Never resolves a name: the owner of a name decides what it resolves to. */
  private static final Pattern LOOPBACK_ORIGIN =
      Pattern.compile("https?://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

  /** The calls that etcd does not have. Its default for --cors does not apply to them. */
  private static final Pattern KEELSON_PATH = Pattern.compile("/v3(beta)?/keelson/");

  /**
   * The response to a request from a web page that must not use this path.
   *
   * @param isService whether the path belongs to the JSON gateway
   */
  Optional<HttpReply> originRefusal(HttpHead head, boolean isService) {
    var origins = head.headers().getAll(HttpHeaderNames.ORIGIN);
    boolean sameHost = origins.size() == 1 && isSameOrigin(origins.getFirst(), head);
    if (origins.isEmpty() || (sameHost && isOwnHost(head))) {
      return Optional.empty();
    }
    if (KEELSON_PATH.matcher(head.path()).lookingAt()) {
      return refusal("only the member's own console may use this call from a browser");
    }
    boolean strict = policy.origins().contains(NONE) || policy.origins().contains(LOOPBACK);
    // Some WebSocket libraries send the server's own address as their origin.
    boolean checked = strict || (isService && !sameHost && !head.method().equals("OPTIONS"));
    return checked && !origins.stream().allMatch(this::allowsOrigin)
        ? refusal("the origin of this web page is not allowed by --cors")
        : Optional.empty();
  }

  private static Optional<HttpReply> refusal(String reason) {
    return Optional.of(HttpReply.plain(403, "Request refused: " + reason + ".\n"));
  }

  /** A proxy may end TLS or rewrite Host. Pages cannot set Sec-Fetch-Site. */
  private static boolean isSameOrigin(String origin, HttpHead head) {
    String host = head.headers().get(HttpHeaderNames.HOST, "");
    return origin.equals("https://" + host)
        || (!head.client().encrypted() && origin.equals("http://" + host))
        || "same-origin".equals(head.headers().get("Sec-Fetch-Site"));
  }

  /**
   * Whether a page under the requested host name must have come from this member. Over TLS, the
   * member's certificate is not valid for a foreign name (GW14).
   */
  boolean isOwnHost(HttpHead head) {
    String host = hostOf(head.headers()).toLowerCase(Locale.ROOT);
    return head.client().encrypted()
        || host.equals("localhost")
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host)
        || policy.advertisedHosts().contains(host)
        || (!host.equals(ANY) && policy.hosts().contains(host));
  }

  private boolean allowsOrigin(String origin) {
    return policy.origins().contains(ANY)
        || isNamed(origin)
        || (policy.origins().contains(LOOPBACK) && LOOPBACK_ORIGIN.matcher(origin).matches());
  }

  private boolean isNamed(String origin) {
    return origin.contains("://") && policy.origins().contains(origin);
  }

  /** The CORS headers of a response; none for a page that may not read it. */
  Map<String, String> crossOriginHeaders(HttpHead head) {
    var headers = new HashMap<String, String>();
    if (KEELSON_PATH.matcher(head.path()).lookingAt()) {
      return headers;
    }
    String origin = head.headers().get(HttpHeaderNames.ORIGIN, "");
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
   * Whether the client's certificate may identify the user of this request. A browser presents it
   * for any page, so only the member's own pages and pages of a listed origin may use it.
   */
  boolean trustsCertificate(HttpHeaders request) {
    String own = "https://" + request.get(HttpHeaderNames.HOST, "");
    return request.getAll(HttpHeaderNames.ORIGIN).stream()
        .allMatch(origin -> origin.equals(own) || isNamed(origin));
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
