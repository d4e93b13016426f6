package dev.keelson.server.bootstrap;

import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import java.util.List;
import java.util.stream.Stream;

/** The peer URLs in a member's flags. */
record PeerUrlFlags(ServerConfig config) {
  private static final String LOOPBACK = "(?i:localhost)|127(\\.\\d+){3}|[0:]*:0*1";
  private static final String WILDCARD = "[0.:]+";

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

  /** Names are not resolved, because they may have other addresses on other hosts. */
  boolean isReachableFromOtherHosts() {
    var listened = config.listeners().listenPeerUrls().stream().map(MemberUrl::toString);
    return hosts(listened).anyMatch(host -> !host.matches(LOOPBACK))
        && hosts(advertised().stream()).anyMatch(host -> !host.matches(LOOPBACK + "|" + WILDCARD));
  }

  private static Stream<String> hosts(Stream<String> urls) {
    return urls.flatMap(url -> PeerUrl.parse(url).stream())
        .filter(url -> !url.isSocketFile())
        .map(PeerUrl::host);
  }

  List<String> all() {
    return config.initialCluster().peerUrls().values().stream().flatMap(List::stream).toList();
  }

  List<String> others() {
    return all().stream().filter(url -> !own().contains(url)).toList();
  }
}
