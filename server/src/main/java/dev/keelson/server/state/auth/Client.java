package dev.keelson.server.state.auth;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a call, for accounting and logs. Permissions depend on {@link Caller} instead.
 *
 * @param name the authenticated user, otherwise the common name of the client certificate,
 *     otherwise empty. Clients choose it, so escape it in logs.
 * @param address the IP address without the port, so that all connections of a program are one
 *     client; {@code local} if the connection has no IP address
 */
public record Client(String name, String address) {
  /** An anonymous client that has no IP address. */
  public static final Client LOCAL = new Client("", "local");

  /** The client at the other end of a connection. */
  public static Client of(String name, @Nullable SocketAddress remote) {
    return remote instanceof InetSocketAddress inet && inet.getAddress() != null
        ? new Client(name, inet.getAddress().getHostAddress())
        : LOCAL.named(name);
  }

  /** The client with this name at the same address. */
  public Client named(String user) {
    return user.equals(name) ? this : new Client(user, address);
  }

  /** {@code name@address}, or only the address if there is no name. */
  @Override
  public String toString() {
    return name.isEmpty() ? address : name + "@" + address;
  }
}
