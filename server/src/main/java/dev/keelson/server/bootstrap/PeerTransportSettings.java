package dev.keelson.server.bootstrap;

import dev.keelson.server.api.http.ApiVersions;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.TransportConfig;

/** Translates a member's flags into the settings of the peer transport. */
public final class PeerTransportSettings {
  private PeerTransportSettings() {}

  public static TransportConfig of(ServerConfig config) {
    var urls = config.listeners().listenPeerUrls().stream().map(MemberUrl::toString).toList();
    return TransportConfig.defaults(urls, ApiVersions.SERVER)
        .withSnapshotBytesPerSecond(config.resources().snapshotSendBytesPerSecond())
        .withReusePort(config.connections().reusePort());
  }
}
