package dev.keelson.server.api.call;

import dev.keelson.server.state.auth.Client;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.net.SocketAddress;
import java.util.Optional;

/** What calls know about their connection, whether they use gRPC, HTTP or a WebSocket. */
public final class ConnectionAttributes {
  private static final Attributes.Key<Client> CLIENT = Attributes.Key.create("keelson-client");

  private ConnectionAttributes() {}

  /** The attributes of a connection, except for its {@link ClientAccount}. */
  public static Attributes.Builder of(
      CallExecutor executor, SocketAddress remote, Optional<String> certificateUser) {
    var attributes =
        Attributes.newBuilder()
            .set(ServiceBinder.EXECUTOR, executor)
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, remote)
            .set(CLIENT, Client.of(certificateUser.orElse(""), remote));
    certificateUser.ifPresent(user -> attributes.set(Credentials.OfCall.CERTIFICATE_USER, user));
    return attributes;
  }

  /** The client of the connection, regardless of the token that a call may carry. */
  static Client clientOf(Attributes connection) {
    var client = connection.get(CLIENT);
    return client == null ? Client.LOCAL : client;
  }
}
