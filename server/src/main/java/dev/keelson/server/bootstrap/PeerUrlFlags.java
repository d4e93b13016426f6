package dev.keelson.server.bootstrap;

import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import java.util.List;

/** The peer URLs in a member's flags. */
record PeerUrlFlags(ServerConfig config) {
  /**
   * As {@code --initial-cluster} lists them for this member. All members derive its ID from them.
   */
  List<String> own() {
    return config.initialCluster().peerUrls().getOrDefault(config.identity().name(), List.of());
  }

  /** May spell the same address differently from {@link #own}. */
  List<String> advertised() {
    return config.listeners().advertisePeerUrls().stream()
        .map(MemberUrl::toString)
        .sorted()
        .toList();
  }

  List<String> all() {
    return config.initialCluster().peerUrls().values().stream().flatMap(List::stream).toList();
  }

  List<String> others() {
    return all().stream().filter(url -> !own().contains(url)).toList();
  }
}
