package dev.keelson.client.socket;

import java.io.IOException;
import java.net.Socket;

/** Adds TLS to connected sockets. Implementations must be thread-safe. */
@FunctionalInterface
public interface SecureSockets {
  /**
   * Performs the TLS handshake and returns a socket that wraps {@code connected}. Closing the
   * returned socket closes both. The timeout of {@code connected} applies to the handshake.
   *
   * @throws IOException if the handshake fails or times out. The effect of an interrupt depends on
   *     the socket
   */
  Socket over(Socket connected, String host, int port) throws IOException;
}
