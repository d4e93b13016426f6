package dev.keelson.cli.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.machine.work.ThreadPool;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reports the state of a pod that runs no member yet. It uses the metrics port, and responds with
 * HTTP 503, so that the pod's probes fail. Thread-safe.
 */
final class StatusPort implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final int MAX_BYTES = 16_384;
  private static final Pattern CANCEL = Pattern.compile("POST /pod/cancel/([-0-9a-f]{36}) ");

  /** Version 0.1.0 reports only the first three fields. */
  private static final Pattern STATE =
      Pattern.compile(
          "waiting (\\S+) data=(-1|[0-9]{1,3}) requested=([0-9]{1,9})"
              + "(?: cluster=([0-9a-f]{1,16}) replicas=([1-9])([ a-z]*))?\n");

  private final ServerSocket listener;
  private final String peerUrl;
  private final Consumer<String> cancel;
  private final Thread thread;
  private volatile String body = "";
  private volatile boolean ready;
  private volatile boolean wasReady;

  /** {@code cancel} receives the {@link PodSettings#request request} that a hook withdraws. */
  StatusPort(InetSocketAddress address, String peerUrl, Consumer<String> cancel)
      throws IOException {
    this.peerUrl = peerUrl;
    this.cancel = cancel;
    listener = new ServerSocket();
    listener.setReuseAddress(true);
    listener.bind(address);
    thread = Thread.ofPlatform().daemon().name("keelson-pod-status").unstarted(this::serve);
    ThreadPool.start(thread);
  }

  void publish(PodState.Waiting state) {
    body =
        "waiting %s data=%d requested=%d cluster=%x replicas=%d%s%s%s\n"
            .formatted(
                peerUrl,
                state.cluster().generation(),
                state.requested(),
                state.cluster().id(),
                state.replicas(),
                state.former() ? " former" : "",
                state.outdated() ? " outdated" : "",
                state.cancelled() ? " cancelled" : "");
  }

  /** Once the startup probe has passed, the liveness probe must keep passing. */
  void passProbes(boolean pass) {
    ready = pass;
    if (pass) {
      wasReady = true;
    }
  }

  static PodState ask(Pods pods, int ordinal, int port) {
    return call(pods, ordinal, port, "GET", "/pod");
  }

  /** Asks pod 0 not to complete this restore, and returns its state after that. */
  static PodState cancel(Pods pods, int port, String request) {
    return call(pods, 0, port, "POST", "/pod/cancel/" + request);
  }

  /** The response must name the pod, because a cached address may belong to another pod by now. */
  private static PodState call(Pods pods, int ordinal, int port, String method, String path) {
    try {
      var url = URI.create("http://" + pods.host(ordinal) + ":" + port + path).toURL();
      var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
      try {
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        var in = connection.getResponseCode() == 503 ? connection.getErrorStream() : null;
        var found = STATE.matcher(in == null ? "" : new String(in.readNBytes(MAX_BYTES), UTF_8));
        return found.matches() && found.group(1).equals(pods.peerUrl(ordinal))
            ? parse(pods, found)
            : new PodState.Unknown();
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return new PodState.Unknown();
    }
  }

  private static PodState parse(Pods pods, Matcher found) {
    int generation = Integer.parseInt(found.group(2));
    int requested = Integer.parseInt(found.group(3));
    if (found.group(4) == null) {
      var cluster = generation < 0 ? Cluster.NONE : pods.cluster(pods.fixedId(generation));
      return new PodState.Waiting(cluster, requested, Pods.MAX_PODS, false, true, false);
    }
    String marks = found.group(6);
    return new PodState.Waiting(
        pods.cluster(Long.parseUnsignedLong(found.group(4), 16)),
        requested,
        Integer.parseInt(found.group(5)),
        marks.contains("former"),
        marks.contains("outdated"),
        marks.contains("cancelled"));
  }

  private void serve() {
    while (!listener.isClosed()) {
      try (var socket = listener.accept()) {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.getOutputStream().write(respond(readHead(socket)).getBytes(UTF_8));
      } catch (IOException e) {
        // The caller asks again.
      }
    }
  }

  /** Closing a socket with unread input would reset the connection. */
  private static String readHead(Socket socket) throws IOException {
    var head = new StringBuilder();
    var buffer = new byte[MAX_BYTES];
    for (int reads = 0; head.indexOf("\r\n\r\n") < 0; reads++) {
      int length = socket.getInputStream().read(buffer);
      if (length < 0 || reads == 8) {
        throw new IOException("incomplete request");
      }
      head.append(new String(buffer, 0, length, UTF_8));
    }
    return head.toString();
  }

  private String respond(String head) {
    var cancelled = CANCEL.matcher(head);
    if (cancelled.lookingAt()) {
      cancel.accept(cancelled.group(1));
    }
    boolean passes =
        (ready && head.startsWith("GET /readyz ")) || (wasReady && head.startsWith("GET /livez "));
    String text = body;
    return "HTTP/1.1 "
        + (passes ? "200 OK" : "503 Service Unavailable")
        + "\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
        + text.getBytes(UTF_8).length
        + "\r\n\r\n"
        + text;
  }

  /** No response is sent after this returns. */
  @Override
  public void close() throws IOException {
    listener.close();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
