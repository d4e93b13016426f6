package dev.keelson.machine.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A port of loopback that stays reserved while its member is down. On Linux a socket that is bound
 * and never listens keeps it from every other program and from outgoing connections, and lets the
 * member listen on it; connections to a member that is down are refused. Elsewhere the port is one
 * that was free a moment ago.
 */
public final class ReservedPort implements AutoCloseable {
  private static final int FIRST_STABLE = 13_000; // above the ports in the manual's examples
  private static final int END_STABLE = 20_000;
  private static final int CANDIDATES = 500;

  private final int port;
  private final Optional<Socket> placeholder;

  private ReservedPort(int port, Optional<Socket> placeholder) {
    this.port = port;
    this.placeholder = placeholder;
  }

  /** A free port. */
  public static ReservedPort any() {
    return reserve(0, true);
  }

  /**
   * Supplies distinct free ports that a later run can reserve again with {@link #of}. They are
   * below the ephemeral range, from which {@link #any} and outgoing connections could take them.
   */
  public static Supplier<ReservedPort> stable() {
    var candidates =
        new SecureRandom().ints(CANDIDATES, FIRST_STABLE, END_STABLE).distinct().iterator();
    return () -> nextFree(candidates);
  }

  static ReservedPort nextFree(Iterator<Integer> candidates) {
    while (candidates.hasNext()) {
      try {
        return reserve(candidates.next(), false);
      } catch (UncheckedIOException e) {
        if (!candidates.hasNext()) {
          throw e;
        }
      }
    }
    throw new UncheckedIOException(new BindException("found no free loopback port"));
  }

  /**
   * The port of an earlier run, even if its connections still linger.
   *
   * @throws UncheckedIOException if another program listens on it; a reservation is not detected
   */
  public static ReservedPort of(int wanted) {
    return reserve(wanted, true);
  }

  /** Without {@code reuse}, another reservation or a lingering connection is a conflict too. */
  private static ReservedPort reserve(int wanted, boolean reuse) {
    var socket = new Socket();
    try {
      socket.setReuseAddress(reuse);
      socket.bind(
          new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), wanted));
      socket.setReuseAddress(true); // lets the member listen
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
