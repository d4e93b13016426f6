package dev.keelson.cli.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.keelson.api.net.TcpOptions;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.http.ConsoleFiles;
import dev.keelson.server.api.http.ConsoleFiles.Response;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Serves the console's files on loopback, and passes its calls to the {@link Forwarder}. Calls use
 * the command's certificate, so they need a token that other users and web pages cannot know. Each
 * connection has a virtual thread and carries one request.
 */
final class UiServer implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int MAX_CONNECTIONS = 256;
  private static final int MAX_BODY_BYTES = 16 << 20;
  private static final int READ_TIMEOUT_MILLIS = 30_000;
  private static final int TOKEN_BYTES = 16;

  /** Any port, because an SSH tunnel may use another one. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?");

  private static final Pattern CALL = Pattern.compile("/v3/[\\w/-]+");
  private static final Pattern LENGTH = Pattern.compile("\\d{1,9}");

  private final ServerSocketChannel listener;
  private final Forwarder forwarder;
  private final ConsoleFiles files = new ConsoleFiles();
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private final String token;

  UiServer(int port, Forwarder forwarder) throws IOException {
    var random = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(random);
    this.token = HexFormat.of().formatHex(random);
    this.forwarder = forwarder;
    this.listener = ServerSocketChannel.open();
    try {
      listener.bind(new InetSocketAddress(InetAddress.ofLiteral(HOST), port));
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  /** The address to open, with the token. */
  String address() {
    return "http://" + HOST + ":" + listener.socket().getLocalPort() + "/ui/?token=" + token;
  }

  /** Accepts connections until the thread is interrupted. */
  void serve() throws IOException {
    while (listener.isOpen()) {
      var browser = listener.accept().socket();
      if (connections.size() >= MAX_CONNECTIONS) {
        browser.close();
      } else {
        connections.add(browser);
        Thread.startVirtualThread(() -> serve(browser));
      }
    }
  }

  private void serve(Socket browser) {
    try (browser) {
      browser.setSoTimeout(READ_TIMEOUT_MILLIS);
      TcpOptions.preferNoDelay(browser);
      var in = new BufferedInputStream(browser.getInputStream());
      Optional<Response> response;
      try {
        response = handle(Request.read(in), in, browser);
      } catch (ProtocolException e) {
        response =
            Optional.of(error(400, StatusCode.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
      }
      if (response.isPresent()) {
        send(response.get(), browser);
        // Closing with unread input would reset the connection, and could lose the response.
        browser.shutdownOutput();
        in.skipNBytes(MAX_BODY_BYTES);
      }
    } catch (IOException e) {
      // The browser has closed the connection, or was silent.
    } finally {
      connections.remove(browser);
    }
  }

  /** Empty if the request was forwarded, and so has its response. */
  private Optional<Response> handle(Request request, InputStream in, Socket browser)
      throws IOException {
    String host = request.header("Host");
    if (!LOOPBACK.matcher(host).matches()) {
      return Optional.of(
          error(421, StatusCode.PERMISSION_DENIED, "the host must be 127.0.0.1 or localhost"));
    }
    if (request.headers().containsKey("Origin")
        && !request.header("Origin").equals("http://" + host)) {
      return Optional.of(
          error(403, StatusCode.PERMISSION_DENIED, "other web pages may not use this port"));
    }
    if (request.method().equals("GET") && ConsoleFiles.covers(request.path())) {
      return Optional.of(files.get(request.path(), request.header("If-None-Match")));
    }
    if (!CALL.matcher(request.path()).matches()
        || !(request.method().equals("POST") || request.isWebSocket())) {
      return Optional.of(
          error(404, StatusCode.NOT_FOUND, "not found; open the address that keelson ui printed"));
    }
    if (!hasToken(request)) {
      return Optional.of(
          error(
              403,
              StatusCode.FAILED_PRECONDITION,
              "the token is missing or outdated; open the address that keelson ui printed"));
    }
    if (!forwarder.allows(request)) {
      return Optional.of(
          error(
              403,
              StatusCode.FAILED_PRECONDITION,
              "keelson ui runs with --read-only, so nothing was changed"));
    }
    return forwarder
        .forward(request, body(request, in), in, browser)
        .map(failure -> error(502, StatusCode.UNAVAILABLE, failure));
  }

  /** Pages cannot set the headers of a WebSocket, so it has the token in its query. */
  private boolean hasToken(Request request) {
    String given =
        request.isWebSocket() ? request.query() : "token=" + request.header("Keelson-Ui-Token");
    return MessageDigest.isEqual(("token=" + token).getBytes(UTF_8), given.getBytes(UTF_8));
  }

  private static byte[] body(Request request, InputStream in) throws IOException {
    String length = request.headers().getOrDefault("Content-Length", "0");
    if (request.headers().containsKey("Transfer-Encoding")
        || !LENGTH.matcher(length).matches()
        || Integer.parseInt(length) > MAX_BODY_BYTES) {
      throw new ProtocolException("the body needs a Content-Length of at most 16 MiB");
    }
    byte[] body = in.readNBytes(Integer.parseInt(length));
    if (body.length < Integer.parseInt(length)) {
      throw new ProtocolException("the body is shorter than its Content-Length");
    }
    return body;
  }

  /** In the format of the gateway's errors. */
  private static Response error(int status, StatusCode code, String message) {
    String quoted = message.replaceAll("[\"\\\\\\p{Cntrl}]", " ");
    String json = "{\"code\":" + code.number() + ",\"message\":\"" + quoted + "\"}";
    return new Response(
        status,
        "application/json",
        Map.of("X-Content-Type-Options", "nosniff"),
        ByteString.copyFromUtf8(json));
  }

  private static void send(Response response, Socket browser) throws IOException {
    var head = new StringBuilder("HTTP/1.1 " + response.status() + " \r\nConnection: close\r\n");
    if (!response.contentType().isEmpty()) {
      head.append("Content-Type: ").append(response.contentType()).append("\r\n");
      head.append("Content-Length: ").append(response.body().size()).append("\r\n");
    }
    response.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
    var out = browser.getOutputStream();
    out.write(head.append("\r\n").toString().getBytes(UTF_8));
    response.body().writeTo(out);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (var browser : connections) {
      browser.close();
    }
  }
}
