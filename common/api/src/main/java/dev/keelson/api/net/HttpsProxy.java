package dev.keelson.api.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.ProxyDetector;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Connects through the proxy that {@code HTTPS_PROXY} and {@code NO_PROXY} select. As in etcd's Go
 * client, the variables apply with or without TLS, and only the proxy resolves the member's name.
 * Thread-safe.
 */
public final class HttpsProxy implements ProxyDetector {
  /** Selects no proxy. */
  public static final HttpsProxy NONE = new HttpsProxy("", "");

  private static final int MAX_RESPONSE_BYTES = 64 << 10;
  private static final int MAX_PORT = 65_535;

  // Compiled on use, because most commands have no proxy and must start quickly.
  private static final String URL =
      "(?i)(?:http(?<tls>s)?://)?(?:(?<user>[^:/]*)(?::(?<password>[^/]*))?@)?"
          + "(?<host>[\\w.-]+|\\[[\\w:.%-]+])(?::(?<port>\\d{1,5}))?(?:/[^/@]*)?";
  private static final String HOST = "[\\w:.%~-]+";
  private static final String STATUS_LINE = "HTTP/1\\.[01] (\\d{3}[ -~]{0,80})";

  private final String url;
  private final String exemptions;

  private HttpsProxy(String url, String exemptions) {
    this.url = url;
    this.exemptions = exemptions;
  }

  /** Reads the variables. An upper-case name takes precedence over the lower-case name. */
  public static HttpsProxy of(Map<String, String> environment) {
    return new HttpsProxy(variable(environment, "HTTPS_PROXY"), variable(environment, "NO_PROXY"));
  }

  private static String variable(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return value.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
  }

  /** Whether connections to a host use the proxy. An IPv6 address has no brackets. */
  public boolean appliesTo(String host, int port) {
    return !url.isEmpty() && !NoProxy.exempts(exemptions, host, port);
  }

  /**
   * Opens a tunnel with CONNECT; empty if the host is to be reached directly.
   *
   * @param timeoutMillis limits connecting and each read, and remains the socket's timeout
   * @throws IOException if the variable is invalid, or the proxy is unreachable or refuses
   */
  public Optional<Socket> tunnel(String host, int port, int timeoutMillis) throws IOException {
    var route = proxyFor(InetSocketAddress.createUnresolved(host, port));
    if (route == null) {
      return Optional.empty();
    }
    var proxy = (InetSocketAddress) route.getProxyAddress();
    var socket = new Socket(Proxy.NO_PROXY);
    try {
      TcpOptions.preferNoDelay(socket);
      socket.connect(proxy, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      socket.getOutputStream().write(request(route).getBytes(US_ASCII));
      readResponse(socket.getInputStream());
      return Optional.of(socket);
    } catch (IOException e) {
      socket.close();
      throw failure(proxy, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public @Nullable HttpConnectProxiedSocketAddress proxyFor(SocketAddress address)
      throws IOException {
    if (!(address instanceof InetSocketAddress target)
        || !appliesTo(target.getHostString(), target.getPort())) {
      return null;
    }
    // Members advertise their own addresses, which must not add lines to the request.
    if (!target.getHostString().matches(HOST)) {
      throw new ConnectException("invalid host name");
    }
    var parts = Pattern.compile(URL).matcher(url.strip());
    if (!parts.matches()) {
      throw invalid();
    }
    boolean tls = parts.group("tls") != null;
    String user = parts.group("user");
    int port =
        parts.group("port") == null ? (tls ? 443 : 80) : Integer.parseInt(parts.group("port"));
    // Go's gRPC reaches an https:// proxy without TLS too, but that must not expose a password.
    if (port > MAX_PORT || (tls && user != null)) {
      throw invalid();
    }
    var proxy = new InetSocketAddress(Hosts.decodeZone(parts.group("host")), port);
    if (proxy.isUnresolved()) {
      throw failure(proxy, "unknown host");
    }
    var route =
        HttpConnectProxiedSocketAddress.newBuilder()
            .setProxyAddress(proxy)
            .setTargetAddress(target);
    if (user != null) {
      route.setUsername(decode(user)).setPassword(decode(parts.group("password")));
    }
    return route.build();
  }

  private static String decode(@Nullable String text) throws IOException {
    try {
      return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException e) {
      throw invalid();
    }
  }

  private static String request(HttpConnectProxiedSocketAddress route) {
    String target = authority(route.getTargetAddress());
    String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n";
    if (route.getUsername() != null) {
      byte[] login = (route.getUsername() + ":" + route.getPassword()).getBytes(UTF_8);
      request += "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(login) + "\r\n";
    }
    return request + "\r\n";
  }

  /** Reads single bytes, because the member's data may follow the response at once. */
  private static void readResponse(InputStream in) throws IOException {
    var head = new StringBuilder();
    for (int lineEnds = 0; lineEnds < 2; ) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("connection closed without a response to CONNECT");
      }
      if (head.append((char) next).length() > MAX_RESPONSE_BYTES) {
        throw new ProtocolException("the response to CONNECT exceeds 64 KiB");
      }
      if (next != '\r') {
        lineEnds = next == '\n' ? lineEnds + 1 : 0;
      }
    }
    var status = Pattern.compile(STATUS_LINE).matcher(head);
    if (!status.lookingAt()) {
      throw new ProtocolException("the response to CONNECT is not HTTP");
    }
    if (!status.group(1).startsWith("2")) {
      throw new ProtocolException("CONNECT was refused with " + status.group(1).strip());
    }
  }

  private static String authority(InetSocketAddress address) {
    String host = address.getHostString().replace("%", "%25");
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  private static ConnectException failure(InetSocketAddress proxy, String cause) {
    return new ConnectException("proxy " + authority(proxy) + " (HTTPS_PROXY): " + cause);
  }

  /** Omits the value, which may contain a password. */
  private static ConnectException invalid() {
    return new ConnectException("HTTPS_PROXY must be http://[USER:PASSWORD@]HOST[:PORT]");
  }
}
