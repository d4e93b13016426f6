package dev.keelson.cli.doctor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** A loopback address whose process can be replaced at any time. */
final class Tunnel implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicReference<String> traffic = new AtomicReference<>("");
  private volatile String target = "";
  private volatile String trigger = "";
  private volatile String next = "";
  private volatile boolean dropsClusterId;

  Tunnel() throws IOException {
    Thread.startVirtualThread(this::accept);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** Returns and forgets what has passed in both directions. */
  String takeTraffic() {
    return traffic.getAndSet("");
  }

  /** Closes all connections. With an empty endpoint, new ones are closed too. */
  void leadTo(String endpoint) throws IOException {
    trigger = "";
    target = endpoint;
    for (var socket : Set.copyOf(sockets)) {
      sockets.remove(socket);
      socket.close();
    }
  }

  /** Changes the target instead of delivering the first request that contains the text. */
  void leadToBefore(String text, String endpoint) {
    next = endpoint;
    trigger = text;
  }

  /**
   * Makes the target behave like etcd or an older member: it ignores the header, and {@code
   * Inspect.Rights} does not report the cluster to a caller who has not signed in.
   */
  void dropClusterId(boolean drops) {
    dropsClusterId = drops;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException e) {
        // The tunnel is closed.
      }
    }
  }

  private void connect(Socket client) throws IOException {
    String endpoint = target;
    if (endpoint.isEmpty()) {
      client.close();
      return;
    }
    int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    var member = new Socket(InetAddress.getLoopbackAddress(), port);
    sockets.add(client);
    Thread.startVirtualThread(() -> copy(client, member));
    Thread.startVirtualThread(() -> copy(member, client));
  }

  private void copy(Socket from, Socket to) {
    try (from;
        to) {
      var buffer = new byte[1 << 16];
      var in = from.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        String text = new String(buffer, 0, count, ISO_8859_1);
        traffic.accumulateAndGet(text, String::concat);
        if (!trigger.isEmpty() && text.contains(trigger)) {
          leadTo(next);
          return;
        }
        if (dropsClusterId) {
          text = text.replaceAll("(?i)keelson-cluster-id", "keelson-cluster-no");
          text = text.replace("Inspect/Rights", "Inspect/Absent");
          if (text.contains("\"auth_enabled\":true") && !text.contains("\"user\"")) {
            text = text.replace("cluster_id", "cluster_no");
          }
        }
        to.getOutputStream().write(text.getBytes(ISO_8859_1));
      }
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    leadTo("");
  }
}
