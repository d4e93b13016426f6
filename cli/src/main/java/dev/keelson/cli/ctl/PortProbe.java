package dev.keelson.cli.ctl;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Whether a process listens at an endpoint. The check sends no data, and uses no proxy. */
public enum PortProbe {
  OPEN,
  /** For example, the host is down or a firewall drops the packets. */
  UNKNOWN,
  /** The host has responded that nothing listens there. */
  REFUSED;

  private static final int TIMEOUT_MILLIS = 1_000;

  public static PortProbe of(String endpoint) {
    var address = Address.of(endpoint);
    if (!address.isValid()) {
      return UNKNOWN;
    }
    if (address.socket().isPresent()) {
      return ofFile(address.socket().get());
    }
    String authority = address.authority();
    int colon = authority.lastIndexOf(':');
    int port = Integer.parseInt(authority.substring(colon + 1));
    try {
      // The constants are in the order of their precedence.
      return Stream.of(InetAddress.getAllByName(authority.substring(0, colon)))
          .map(host -> connect(new InetSocketAddress(host, port)))
          .min(Comparator.naturalOrder())
          .orElse(UNKNOWN);
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  private static PortProbe connect(InetSocketAddress address) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, TIMEOUT_MILLIS);
      return OPEN;
    } catch (ConnectException e) {
      return REFUSED;
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  private static PortProbe ofFile(Path file) {
    try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
      return OPEN;
    } catch (IOException e) {
      return e instanceof ConnectException || Files.notExists(file) ? REFUSED : UNKNOWN;
    }
  }
}
