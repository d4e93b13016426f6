package dev.keelson.server.api.port;

import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Where the client port listens.
 *
 * @param socket a Unix socket, or an IP address, whose port 0 takes a free one
 * @param tls whether its connections begin with a handshake
 */
public record ListenAddress(SocketAddress socket, boolean tls, Serves serves) {
  /** All that a member's configuration names. */
  public static List<ListenAddress> of(ServerConfig.Listeners listeners) {
    var forClients = listeners.listenClientHttpUrls().isEmpty() ? Serves.EVERYTHING : Serves.GRPC;
    return Stream.of(
            of(listeners.listenClientUrls(), forClients),
            of(listeners.listenClientHttpUrls(), Serves.HTTP),
            of(listeners.listenMetricsUrls(), Serves.MONITORING))
        .flatMap(Function.identity())
        .toList();
  }

  /** The addresses that the member takes over from the old cluster of a migration. */
  public static List<ListenAddress> toTakeOver(ServerConfig.Listeners listeners) {
    return of(listeners.takeoverClientUrls(), Serves.EVERYTHING).toList();
  }

  private static Stream<ListenAddress> of(List<MemberUrl> urls, Serves serves) {
    return urls.stream().map(url -> new ListenAddress(url.socketAddress(), url.isTls(), serves));
  }

  /** What clients get there. */
  public enum Serves {
    /** gRPC, the gateway, metrics and probes. */
    EVERYTHING,
    /** gRPC alone, because HTTP has listeners of its own. */
    GRPC,
    /** All but gRPC. */
    HTTP,
    /** Metrics and probes alone, under any host name. */
    MONITORING;

    boolean hasGrpc() {
      return this == EVERYTHING || this == GRPC;
    }
  }
}
