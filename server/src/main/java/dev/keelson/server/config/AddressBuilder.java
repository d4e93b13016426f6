package dev.keelson.server.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the addresses of a member and of the initial cluster from settings. */
final class AddressBuilder {
  private static final List<Flag> LISTENERS =
      List.of(
          Flag.LISTEN_CLIENT_URLS,
          Flag.LISTEN_PEER_URLS,
          Flag.LISTEN_CLIENT_HTTP_URLS,
          Flag.LISTEN_METRICS_URLS,
          Flag.TAKEOVER_CLIENT_URLS);

  private final Dialect dialect;
  private final TypedSettings typed;
  private final Settings settings;
  private final Set<String> warnings = new LinkedHashSet<>();

  AddressBuilder(Dialect dialect, TypedSettings typed) {
    this.dialect = dialect;
    this.typed = typed;
    this.settings = typed.settings();
  }

  /** Warnings about the addresses that were built. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  ServerConfig.Listeners listeners() throws ConfigException {
    if (settings.has(Flag.LISTEN_CLIENT_URLS) && !settings.has(Flag.ADVERTISE_CLIENT_URLS)) {
      throw ConfigException.invalid(
          "--advertise-client-urls is required when --listen-client-urls is given: clients"
              + " and other members need an address for this member");
    }
    var listening = new EnumMap<Flag, List<MemberUrl>>(Flag.class);
    for (Flag flag : LISTENERS) {
      var urls = listenUrls(flag);
      for (var other : listening.entrySet()) {
        requireApart(flag, urls, other.getKey(), other.getValue());
      }
      listening.put(flag, urls);
    }
    return new ServerConfig.Listeners(
        listening.getOrDefault(Flag.LISTEN_CLIENT_URLS, List.of()),
        advertisedUrls(Flag.ADVERTISE_CLIENT_URLS),
        listening.getOrDefault(Flag.LISTEN_PEER_URLS, List.of()),
        advertisedUrls(Flag.INITIAL_ADVERTISE_PEER_URLS),
        listening.getOrDefault(Flag.LISTEN_METRICS_URLS, List.of()),
        listening.getOrDefault(Flag.LISTEN_CLIENT_HTTP_URLS, List.of()),
        listening.getOrDefault(Flag.TAKEOVER_CLIENT_URLS, List.of()));
  }

  private void requireApart(Flag flag, List<MemberUrl> urls, Flag otherFlag, List<MemberUrl> others)
      throws ConfigException {
    for (MemberUrl url : urls) {
      if (others.stream().anyMatch(other -> other.covers(url) || url.covers(other))) {
        throw settings.refuse(
            flag, "%s is also in --%s; use another port".formatted(url, otherFlag.flagName()));
      }
    }
  }

  /**
   * The listen URLs without duplicates: a second listener at one address would find its port taken
   * by the first.
   */
  private List<MemberUrl> listenUrls(Flag flag) throws ConfigException {
    var places = new ArrayList<MemberUrl>();
    if (settings.text(flag).isBlank() && flag.defaultText().isEmpty()) {
      return places;
    }
    for (MemberUrl url : urls(flag)) {
      if (flag == Flag.TAKEOVER_CLIENT_URLS && url.isSocketFile()) {
        throw settings.refuse(
            flag, url + " is a Unix socket; only TCP addresses can be taken over");
      }
      if (!url.isAddressOrLocalhost()) {
        throw settings.refuse(
            flag,
            "'" + url.host() + "' is a host name; a listen URL needs an IP address or localhost");
      }
      addListenUrl(flag, url, places);
    }
    return places;
  }

  /**
   * One client address may serve both schemes. A wildcard never gains the scheme of another URL.
   */
  private void addListenUrl(Flag flag, MemberUrl url, List<MemberUrl> places) {
    var covering = places.stream().filter(place -> place.covers(url)).toList();
    if (covering.isEmpty()) {
      places.stream()
          .filter(place -> url.covers(place) && place.isTls() != url.isTls())
          .forEach(place -> warnIgnored(flag, place, url));
      places.removeIf(url::covers);
      places.add(url);
    } else if (covering.stream().noneMatch(place -> place.isTls() == url.isTls())) {
      var other = covering.getFirst();
      if (flag != Flag.LISTEN_PEER_URLS && url.covers(other)) {
        places.add(new MemberUrl(url.scheme(), other.host(), other.port()));
      } else {
        warnIgnored(flag, url, other);
      }
    }
  }

  private void warnIgnored(Flag flag, MemberUrl ignored, MemberUrl served) {
    warnings.add(
        "--%s: ignoring %s because %s uses its port with another scheme; use another port"
            .formatted(flag.flagName(), ignored, served));
  }

  private List<MemberUrl> advertisedUrls(Flag flag) throws ConfigException {
    var urls = urls(flag);
    for (MemberUrl url : urls) {
      requireReachable(flag, url);
    }
    return urls;
  }

  private void requireReachable(Flag flag, MemberUrl url) throws ConfigException {
    if (url.port() == 0 && !url.isSocketFile()) {
      if (dialect == Dialect.KEELSON) {
        throw settings.refuse(flag, url + " has port 0, which cannot be advertised");
      }
      warnings.add("--%s: nobody can connect to port 0 of %s".formatted(flag.flagName(), url));
    }
    if (url.isWildcard()) {
      warnings.add(
          "--%s: other machines cannot connect to %s; specify an address of this machine"
              .formatted(flag.flagName(), url));
    }
  }

  private List<MemberUrl> urls(Flag flag) throws ConfigException {
    var urls = new LinkedHashSet<MemberUrl>();
    for (String part : settings.text(flag).split(",", -1)) {
      urls.add(url(flag, part.strip()));
    }
    return List.copyOf(urls);
  }

  private MemberUrl url(Flag flag, String text) throws ConfigException {
    try {
      return MemberUrl.parse(text);
    } catch (ConfigException e) {
      throw settings.refuse(flag, "'" + text + "' " + e.line());
    }
  }

  /**
   * The initial cluster.
   *
   * @param hasData whether the member has data, so that the list need not match it any more
   */
  ServerConfig.InitialCluster initialCluster(
      String name, List<MemberUrl> advertised, boolean hasData) throws ConfigException {
    var members = new LinkedHashMap<>(members(name, advertised));
    var mismatch = mismatch(members, name, advertised);
    if (mismatch.isPresent()) {
      if (!hasData) {
        throw settings.refuse(Flag.INITIAL_CLUSTER, mismatch.get());
      }
      warnings.add("ignored because this member has data: --initial-cluster " + mismatch.get());
      members.values().removeIf(urls -> !Collections.disjoint(urls, advertised));
      members.put(name, advertised);
    }
    var state =
        switch (typed.word(Flag.INITIAL_CLUSTER_STATE)) {
          case "new" -> ServerConfig.InitialCluster.State.NEW;
          case "existing" -> ServerConfig.InitialCluster.State.EXISTING;
          default ->
              throw settings.refuse(Flag.INITIAL_CLUSTER_STATE, "must be 'new' or 'existing'");
        };
    return new ServerConfig.InitialCluster(
        members,
        state,
        settings.text(Flag.INITIAL_CLUSTER_TOKEN),
        new DiscoveryBuilder(typed).discovery());
  }

  private static Optional<String> mismatch(
      Map<String, List<MemberUrl>> members, String name, List<MemberUrl> advertised) {
    var own = members.get(name);
    if (own == null) {
      return Optional.of(
          "does not include this member (--name=%s); it lists %s"
              .formatted(name, String.join(", ", members.keySet())));
    }
    return mayBeOnePlace(own, advertised) && mayBeOnePlace(advertised, own)
        ? Optional.empty()
        : Optional.of(
            "lists member %s with the peer URLs %s, but --initial-advertise-peer-urls is %s"
                .formatted(name, own, advertised));
  }

  /**
   * Names may lead to the same address, which is known only once they are looked up, at the first
   * start.
   */
  private static boolean mayBeOnePlace(List<MemberUrl> urls, List<MemberUrl> others) {
    return urls.stream().allMatch(url -> others.stream().anyMatch(url::mayBe));
  }

  private Map<String, List<MemberUrl>> members(String name, List<MemberUrl> advertised)
      throws ConfigException {
    String text = settings.text(Flag.INITIAL_CLUSTER);
    if (text.isEmpty()) {
      return Map.of(name, advertised);
    }
    Map<String, List<MemberUrl>> members;
    try {
      members = InitialMembers.parse(text);
    } catch (ConfigException e) {
      throw settings.refuse(Flag.INITIAL_CLUSTER, e.line());
    }
    for (var urls : members.values()) {
      for (MemberUrl url : urls) {
        requireReachable(Flag.INITIAL_CLUSTER, url);
      }
    }
    return members;
  }
}
