package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Why a member cannot listen, in one line that names the address. */
public final class ListenFailure {
  private static final String IN_USE = "Address already in use";

  private ListenFailure() {}

  /** The same for the listeners of clients, which open together. */
  public static StartException ofClients(ServerConfig.Listeners listeners, IOException failure) {
    var others =
        Map.of(
            "listen-client-http-urls", listeners.listenClientHttpUrls(),
            "listen-metrics-urls", listeners.listenMetricsUrls());
    return others.entrySet().stream()
        .filter(flag -> flag.getValue().stream().anyMatch(ListenFailure::isTaken))
        .findFirst()
        .map(flag -> of(flag.getKey(), flag.getValue(), failure))
        .orElseGet(() -> of("listen-client-urls", listeners.listenClientUrls(), failure));
  }

  /**
   * What the operator is told.
   *
   * @param flag that of the URLs, without dashes
   */
  public static StartException of(String flag, List<MemberUrl> urls, IOException failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String reason = String.valueOf(cause.getMessage());
    var taken = reason.contains(IN_USE) ? taken(urls) : Optional.<MemberUrl>empty();
    return new StartException(
        taken
            .map(
                url ->
                    ("--%s=%s: the port is already in use; stop the process that uses it, or"
                            + " choose another port")
                        .formatted(flag, url))
            .orElseGet(() -> "--%s: %s".formatted(flag, withReason(failure, reason))),
        failure);
  }

  /** Some exceptions tell only where it was, and leave the reason to their cause. */
  private static String withReason(IOException failure, String reason) {
    String where = String.valueOf(failure.getMessage());
    return where.contains(reason) ? where : where + ": " + reason;
  }

  /** The failure does not tell which of them it was. */
  private static Optional<MemberUrl> taken(List<MemberUrl> urls) {
    return urls.size() == 1
        ? Optional.of(urls.getFirst())
        : urls.stream().filter(ListenFailure::isTaken).findFirst();
  }

  private static boolean isTaken(MemberUrl url) {
    if (url.isSocketFile()) {
      return false;
    }
    try (var socket = new ServerSocket()) {
      // What a member itself does: connections of an earlier run that linger are no obstacle.
      socket.setReuseAddress(true);
      socket.bind(url.socketAddress());
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
