package dev.keelson.faults;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Forwards the TCP connections of a loopback port to one member, or drops data. Thread-safe. */
final class Relay {
  private static final int BACKLOG = 1024;
  private static final int BUFFER_BYTES = 16 << 10;

  private final Supplier<String> target;
  private final String scheme;
  private final ServerSocket listener;
  private final Set<Socket> sockets = new HashSet<>();
  private final AtomicLong lostBytes = new AtomicLong();
  private volatile boolean dropsRequests;
  private volatile boolean dropsResponses;

  private Relay(String scheme, Supplier<String> target) throws IOException {
    this.target = target;
    this.scheme = scheme;
    this.listener =
        new ServerSocket(0, BACKLOG, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
  }

  /** Starts a relay to an endpoint that consists of the scheme, if any, and {@code host:port}. */
  static Relay start(String scheme, Supplier<String> target) {
    try {
      var relay = new Relay(scheme, target);
      inBackground(relay::accept);
      return relay;
    } catch (IOException e) {
      throw new UncheckedIOException("failed to open a loopback port", e);
    }
  }

  String endpoint() {
    return scheme + listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
  }

  long lostBytes() {
    return lostBytes.get();
  }

  synchronized void cut() {
    dropsResponses = true;
    dropsRequests = true;
  }

  synchronized void dropResponses() {
    dropsResponses = true;
  }

  /** Closes the connections first, so that none continues after a gap in its data. */
  synchronized void heal() {
    if (dropsResponses) {
      closeConnections();
      dropsRequests = false;
      dropsResponses = false;
    }
  }

  synchronized void close() {
    closeQuietly(listener);
    closeConnections();
  }

  private synchronized void closeConnections() {
    sockets.forEach(Relay::closeQuietly);
    sockets.clear();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        var member = new Socket(Proxy.NO_PROXY);
        if (register(client, member)) {
          inBackground(() -> connect(client, member));
        }
      }
    } catch (IOException e) {
      // Unless the relay is closed already, refusing clients is better than ignoring them.
      closeQuietly(listener);
    }
  }

  private synchronized boolean register(Socket client, Socket member) {
    sockets.add(client);
    sockets.add(member);
    if (listener.isClosed()) {
      end(client, member);
    }
    return !listener.isClosed();
  }

  private void connect(Socket client, Socket member) {
    try {
      String address = target.get().substring(scheme.length());
      int colon = address.lastIndexOf(':');
      int port = Integer.parseInt(address.substring(colon + 1));
      client.setTcpNoDelay(true);
      member.setTcpNoDelay(true);
      member.connect(new InetSocketAddress(address.substring(0, colon), port));
    } catch (IOException | RuntimeException e) {
      // The member is down. The client learns that as it would of a closed connection.
      closeQuietly(member);
    }
    inBackground(() -> forward(member, client, () -> dropsResponses));
    forward(client, member, () -> dropsRequests);
  }

  private void forward(Socket from, Socket to, BooleanSupplier drops) {
    var buffer = new byte[BUFFER_BYTES];
    try {
      var input = from.getInputStream();
      for (int read = input.read(buffer); read >= 0; read = input.read(buffer)) {
        if (drops.getAsBoolean()) {
          lostBytes.addAndGet(read);
        } else {
          write(to, buffer, read);
        }
      }
    } catch (IOException e) {
      // A reset ends the connection as a close does.
    }
    closeQuietly(from);
    // A fault also hides the end of a connection, until it is healed.
    if (!drops.getAsBoolean()) {
      end(from, to);
    }
  }

  private static void write(Socket to, byte[] data, int length) {
    try {
      to.getOutputStream().write(data, 0, length);
    } catch (IOException e) {
      // The thread that reads this socket ends the connection, after it has forwarded the rest.
    }
  }

  private synchronized void end(Socket one, Socket other) {
    closeQuietly(one);
    closeQuietly(other);
    sockets.remove(one);
    sockets.remove(other);
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is unusable either way.
    }
  }

  private static void inBackground(Runnable task) {
    var thread = new Thread(task, "keelson-client-link");
    thread.setDaemon(true);
    thread.start();
  }
}
