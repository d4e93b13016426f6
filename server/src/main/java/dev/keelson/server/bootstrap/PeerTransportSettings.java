package dev.keelson.server.bootstrap;

import dev.keelson.server.api.http.ApiVersions;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.Origin;
import dev.keelson.server.replication.transport.TransportConfig;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates a member's flags into the settings of the peer transport. */
public final class PeerTransportSettings {
  private static final Logger log = LoggerFactory.getLogger(PeerTransportSettings.class);

  private PeerTransportSettings() {}

  public static TransportConfig of(ServerConfig config) {
    var urls = config.listeners().listenPeerUrls().stream().map(MemberUrl::toString).toList();
    return TransportConfig.defaults(urls, ApiVersions.SERVER)
        .withSnapshotBytesPerSecond(config.resources().snapshotSendBytesPerSecond())
        .withReusePort(config.connections().reusePort())
        .withOrigin(originOf(config));
  }

  public static Origin originOf(ServerConfig config) {
    var urls = config.listeners().advertisePeerUrls().stream().map(MemberUrl::toString).toList();
    return config.connections().dialsFromAdvertised()
        ? Origin.bound(urls)
        : new Origin(urls, Optional.empty());
  }

  /** Logs the effect of SetMemberLocalAddr. Like etcd, it resolves no host name. */
  public static void logSource(ServerConfig config) {
    var origin = originOf(config);
    if (origin.source().isPresent()) {
      log.info("connecting to peers from address={}", origin.source().get().getHostAddress());
    } else if (config.connections().dialsFromAdvertised()) {
      log.warn(
          "SetMemberLocalAddr has no effect: it ignores host names and loopback addresses, so add"
              + " an IP address to --initial-advertise-peer-urls {}",
          origin.advertisedUrls());
    }
  }
}
