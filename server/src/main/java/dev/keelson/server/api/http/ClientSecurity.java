package dev.keelson.server.api.http;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Optional;

/**
 * What TLS tells of the client of a connection.
 *
 * @param encrypted whether there is TLS at all
 * @param certificateUser the common name of the client's certificate, where it names a user (AU22)
 */
public record ClientSecurity(boolean encrypted, Optional<String> certificateUser) {
  public static final ClientSecurity PLAIN = new ClientSecurity(false, Optional.empty());

  private static final AttributeKey<ClientSecurity> KEY =
      AttributeKey.valueOf(ClientSecurity.class, "client");

  /** What the handshake of this connection has found out. */
  public static ClientSecurity of(Channel channel) {
    var found = channel.attr(KEY).get();
    return found == null ? PLAIN : found;
  }

  public void attachTo(Channel channel) {
    channel.attr(KEY).set(this);
  }

  ClientSecurity withoutUser() {
    return new ClientSecurity(encrypted, Optional.empty());
  }
}
