package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.api.net.TcpOptions;
import dev.keelson.tls.TlsSockets;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;

/**
 * Reads the HTTP pages of a member. Uses HTTP/1.0 on a socket, because HttpURLConnection drops the
 * Origin header, and java.net.http cannot use the socket factory that the TLS flags produce.
 */
public record MemberPages(Settings settings) {
  private static final int MAX_BYTES = 16 << 20;
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] (\\d{3})");

  /** An origin that no member can have in its {@code --cors}; it is never contacted. */
  private static final String FOREIGN_ORIGIN = "https://keelson-doctor.invalid";

  /** The origin is forbidden, the JSON API is off, or the host name is not allowed. */
  private static final Set<Integer> NOT_SERVED = Set.of(403, 404, 421);

  /** An HTTP response. */
  public record Page(int status, String body) {}

  /** The body of a page, whatever its status. */
  public String get(String endpoint, String path) throws IOException, CtlException {
    return page(endpoint, path).body();
  }

  public Page page(String endpoint, String path) throws IOException, CtlException {
    return request(endpoint, path, "");
  }

  /** The body of a page; empty if the member does not serve it. */
  public String getOrEmpty(String endpoint, String path) throws CtlException {
    try {
      return get(endpoint, path);
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * Whether the JSON API accepts requests from a web page of a foreign origin. CORS headers do not
   * decide that: without them a browser hides the response, but still sends the request.
   */
  public boolean allowsAnyOrigin(String endpoint) throws CtlException {
    try {
      var page = request(endpoint, "/v3/kv/range", "Origin: " + FOREIGN_ORIGIN + "\r\n");
      return !NOT_SERVED.contains(page.status);
    } catch (IOException e) {
      return false;
    }
  }

  /** Connects to a {@code host:port} endpoint, and completes the TLS handshake if it has one. */
  public Socket open(String endpoint) throws IOException, CtlException {
    String authority = Security.bare(endpoint);
    var tls = settings.security().of(endpoint);
    var plain = connect(authority);
    try {
      TcpOptions.preferNoDelay(plain);
      var socket = secured(plain, authority, tls);
      if (socket instanceof SSLSocket secure) {
        secure.startHandshake();
      }
      return socket;
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  /**
   * Requests {@code /version} from one address, with the TLS settings and the host name of another.
   */
  public Page versionAs(String endpoint, String address) throws IOException, CtlException {
    return exchange(endpoint, address, "GET /version", "\r\n", settings.commandTimeout());
  }

  /** Calls the JSON API. */
  Page post(String endpoint, String path, String json, Duration timeout)
      throws IOException, CtlException {
    String headers = "Content-Length: " + json.getBytes(UTF_8).length + "\r\n";
    return exchange(endpoint, endpoint, "POST " + path, headers + "\r\n" + json, timeout);
  }

  private Page request(String endpoint, String path, String headers)
      throws IOException, CtlException {
    return exchange(endpoint, endpoint, "GET " + path, headers + "\r\n", settings.commandTimeout());
  }

  private Page exchange(
      String endpoint, String address, String target, String rest, Duration timeout)
      throws IOException, CtlException {
    String authority = Security.bare(endpoint);
    if (Address.of(endpoint).socket().isPresent()) {
      throw new ConnectException("HTTP pages are not read through Unix sockets");
    }
    try (var plain = connect(Security.bare(address));
        var socket = secured(plain, authority, settings.security().of(endpoint))) {
      socket.setSoTimeout(Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
      String request = "%s HTTP/1.0\r\nHost: %s\r\n%s".formatted(target, authority, rest);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      String response = new String(socket.getInputStream().readNBytes(MAX_BYTES), UTF_8);
      var status = STATUS_LINE.matcher(response);
      int headEnd = response.indexOf("\r\n\r\n");
      if (!status.lookingAt() || headEnd < 0) {
        throw new ProtocolException("connection closed without an HTTP response");
      }
      return new Page(Integer.parseInt(status.group(1)), response.substring(headEnd + 4));
    }
  }

  private Socket connect(String authority) throws IOException {
    InetSocketAddress address;
    try {
      int port = Integer.parseInt(authority.substring(authority.lastIndexOf(':') + 1));
      address = InetSocketAddress.createUnresolved(hostOf(authority), port);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new ConnectException("not host:port");
    }
    String host = address.getHostString();
    int timeout = Math.clamp(settings.dialTimeout().toMillis(), 1, Integer.MAX_VALUE);
    var socket =
        settings
            .proxy()
            .tunnel(host, address.getPort(), timeout)
            .orElseGet(() -> new Socket(Proxy.NO_PROXY));
    try {
      if (!socket.isConnected()) {
        socket.connect(new InetSocketAddress(host, address.getPort()), timeout);
      }
      socket.setSoTimeout(Math.clamp(settings.commandTimeout().toMillis(), 1, Integer.MAX_VALUE));
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e instanceof SocketTimeoutException ? new ConnectException("Connection timed out") : e;
    }
  }

  private static Socket secured(Socket plain, String authority, Optional<TlsSockets> tls)
      throws IOException {
    if (tls.isEmpty()) {
      return plain;
    }
    var socket =
        (SSLSocket)
            tls.get().factory().createSocket(plain, hostOf(authority), plain.getPort(), true);
    var parameters = socket.getSSLParameters();
    // The trust manager checks the name, so --insecure-skip-tls-verify still skips it.
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }

  private static String hostOf(String authority) {
    return authority.substring(0, authority.lastIndexOf(':')).replaceAll("^\\[|]$", "");
  }
}
