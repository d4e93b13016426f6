package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.PeerAddresses.Likeness;
import dev.keelson.server.bootstrap.discovery.ClusterRegistry;
import dev.keelson.server.bootstrap.discovery.DiscoveryException;
import dev.keelson.server.bootstrap.discovery.SrvRecords;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.Discovery;
import dev.keelson.server.config.InitialMembers;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.config.ServerConfig.InitialCluster;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the members of a cluster for one of them that has no data, where its flags do not name
 * them. All members must come to the same URLs, as these make the cluster's identity.
 */
record ClusterDiscovery(ServerConfig config, MemberLookup lookup, SrvRecords records) {
  private static final Logger log = LoggerFactory.getLogger(ClusterDiscovery.class);

  /** Records may be made together with their members. */
  private static final int LOOK_UPS = 30;

  private static final Duration BETWEEN_LOOK_UPS = Duration.ofSeconds(1);

  /** The cluster with all its members. */
  InitialCluster find() throws StartException {
    var initial = config.initialCluster();
    return switch (initial.discovery()) {
      case Discovery.None unused -> initial;
      case Discovery.Records(var domain, var suffix) ->
          found(initial, inRecords(domain, suffix), initial.token());
      case Discovery.Registry registry -> found(initial, registered(registry), registry.token());
    };
  }

  private static InitialCluster found(
      InitialCluster initial, Map<String, List<MemberUrl>> members, String token) {
    log.info("discovery: found the cluster members {}", members);
    return new InitialCluster(members, initial.state(), token, new Discovery.None());
  }

  /** Each record is a member; names are known only of this one. */
  private Map<String, List<MemberUrl>> inRecords(String domain, String suffix)
      throws StartException {
    for (int lookUp = 1; ; lookUp++) {
      try {
        var peers = records.peers(domain, suffix);
        var own = peers.stream().filter(this::isAdvertised).toList();
        if (!own.isEmpty()) {
          return named(own, peers);
        }
        if (lookUp == LOOK_UPS) {
          throw new StartException(
              ("--discovery-srv=%s: no SRV record matches --initial-advertise-peer-urls=%s;"
                      + " found %s")
                  .formatted(domain, texts(config.listeners().advertisePeerUrls()), texts(peers)));
        }
      } catch (DiscoveryException e) {
        if (lookUp == LOOK_UPS) {
          throw new StartException("--discovery-srv=" + domain + ": " + e.getMessage(), e);
        }
      }
      lookup.rest(BETWEEN_LOOK_UPS);
    }
  }

  private boolean isAdvertised(MemberUrl peer) {
    var addresses = new PeerAddresses(lookup::addresses);
    return config.listeners().advertisePeerUrls().stream()
        .filter(url -> url.isTls() == peer.isTls())
        .anyMatch(
            url ->
                addresses.compare(List.of(url.toString()), List.of(peer.toString()))
                    instanceof Likeness.Same);
  }

  private Map<String, List<MemberUrl>> named(List<MemberUrl> own, List<MemberUrl> peers) {
    var members = new LinkedHashMap<String, List<MemberUrl>>();
    members.put(config.identity().name(), own);
    for (var peer : peers) {
      if (!own.contains(peer)) {
        members.put(peer.toString(), List.of(peer));
      }
    }
    return members;
  }

  private Map<String, List<MemberUrl>> registered(Discovery.Registry setting)
      throws StartException {
    if (config.initialCluster().state() == InitialCluster.State.EXISTING) {
      throw new StartException(
          "--discovery-endpoints can only bootstrap a new cluster; to join an existing"
              + " cluster, list its members in --initial-cluster");
    }
    var urls = config.listeners().advertisePeerUrls().stream().map(MemberUrl::toString).toList();
    String name = config.identity().name();
    String self = urls.stream().map(url -> name + "=" + url).collect(Collectors.joining(","));
    try (var registry = new ClusterRegistry(setting, lookup::rest)) {
      var members =
          InitialMembers.parse(registry.join(ClusterBirth.memberId(urls, setting.token()), self));
      if (members.getOrDefault(name, List.of()).size() != urls.size()) {
        throw new StartException(
            "--name=%s: another member has already registered with this name".formatted(name));
      }
      return members;
    } catch (DiscoveryException e) {
      throw new StartException(
          "--discovery-endpoints=%s: %s"
              .formatted(String.join(",", setting.endpoints()), e.getMessage()),
          e);
    } catch (ConfigException e) {
      throw new StartException(
          "--discovery-token=%s: invalid member registration, expected a name and peer"
                  .formatted(setting.token())
              + " URLs: "
              + e.line(),
          e);
    }
  }

  private static String texts(List<MemberUrl> urls) {
    return urls.isEmpty()
        ? "nowhere"
        : urls.stream().map(MemberUrl::toString).collect(Collectors.joining(","));
  }
}
