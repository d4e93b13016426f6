package dev.keelson.cli.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.regex.Pattern;

/**
 * Reports the state of a pod that runs no member yet. It uses the metrics port, and responds to
 * every request with HTTP 503, so that the pod's probes fail. Thread-safe.
 */
final class StatusPort implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final int MAX_BYTES = 2_048;
  private static final String HEAD = "HTTP/1.0 503 Service Unavailable\r\n\r\n";
  private static final Pattern RESPONSE =
      Pattern.compile(HEAD + "waiting (\\S+) data=(-?[0-9]{1,9}) requested=([0-9]{1,9})\n");

  private final ServerSocket listener;
  private final String peerUrl;
  private final Thread thread;
  private volatile String body = "";

  StatusPort(InetSocketAddress address, String peerUrl) throws IOException {
    this.peerUrl = peerUrl;
    listener = new ServerSocket();
    listener.setReuseAddress(true);
    listener.bind(address);
    thread = Thread.ofPlatform().daemon().name("keelson-pod-status").start(this::serve);
  }

  void publish(PodState.Waiting state) {
    body =
        "waiting %s data=%d requested=%d\n"
            .formatted(peerUrl, state.generation(), state.requested());
  }

  /** The response must name the pod, because a cached address may belong to another pod by now. */
  static PodState ask(Pods pods, int ordinal, int port) {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(pods.host(ordinal), port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write("GET /pod HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      var found =
          RESPONSE.matcher(new String(socket.getInputStream().readNBytes(MAX_BYTES), UTF_8));
      return found.matches() && found.group(1).equals(pods.peerUrl(ordinal))
          ? new PodState.Waiting(Integer.parseInt(found.group(2)), Integer.parseInt(found.group(3)))
          : new PodState.Unknown();
    } catch (IOException e) {
      return new PodState.Unknown();
    }
  }

  private void serve() {
    while (!listener.isClosed()) {
      try (var socket = listener.accept()) {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        // Closing a socket with unread input would reset the connection.
        if (socket.getInputStream().read(new byte[MAX_BYTES]) > 0) {
          socket.getOutputStream().write((HEAD + body).getBytes(UTF_8));
        }
      } catch (IOException e) {
        // The caller asks again.
      }
    }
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
