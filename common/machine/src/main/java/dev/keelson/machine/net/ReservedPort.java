package dev.keelson.machine.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Locale;
import java.util.Optional;

/**
 * A port of loopback that stays reserved while its member is down. On Linux a socket that is bound
 * and never listens keeps it from every other program and from outgoing connections, and lets the
 * member listen on it; connections to a member that is down are refused. Elsewhere the port is one
 * that was free a moment ago.
 */
public final class ReservedPort implements AutoCloseable {
  private final int port;
  private final Optional<Socket> placeholder;

  private ReservedPort(int port, Optional<Socket> placeholder) {
    this.port = port;
    this.placeholder = placeholder;
  }

  /** A free port. */
  public static ReservedPort any() {
    return of(0);
  }

  /**
   * This port; any free one for 0.
   *
   * @throws UncheckedIOException if another program listens on it; a reservation is not detected
   */
  public static ReservedPort of(int wanted) {
    var socket = new Socket();
    try {
      socket.setReuseAddress(true);
      socket.bind(
          new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), wanted));
      int port = socket.getLocalPort();
      if (staysBesideAListener()) {
        return new ReservedPort(port, Optional.of(socket));
      }
      socket.close();
      return new ReservedPort(port, Optional.empty());
    } catch (IOException e) {
      close(socket);
      throw new UncheckedIOException("failed to reserve loopback port " + wanted, e);
    }
  }

  private static boolean staysBesideAListener() {
    return System.getProperty("os.name", "").toLowerCase(Locale.ROOT).startsWith("linux");
  }

  public int number() {
    return port;
  }

  /** As {@code host:port}. */
  public String endpoint() {
    return "127.0.0.1:" + port;
  }

  public String url() {
    return "http://" + endpoint();
  }

  /** Leaves the port to others; a listener goes on. */
  @Override
  public void close() {
    placeholder.ifPresent(ReservedPort::close);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
