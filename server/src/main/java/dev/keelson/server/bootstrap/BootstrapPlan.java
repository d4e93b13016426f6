package dev.keelson.server.bootstrap;

import dev.keelson.raft.RandomSource;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.PeerAddresses.Likeness;
import dev.keelson.server.bootstrap.rejoin.Loss;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerDisks;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.MemberUrl;
import dev.keelson.server.config.ServerConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a member without data enters its cluster: with all members at its birth, or later, by what a
 * running member tells (MB17, MB18). Either way its log begins with the members of the birth. One
 * that was there before, and lost its data, comes back under a new id (MB-id).
 *
 * @param birth the members with which the log begins
 * @param loss what it was before; the others must take it back then
 * @param peerUrls of the members that it can ask for that
 */
record BootstrapPlan(
    MemberTable birth, ServerIdentity identity, Optional<Loss> loss, List<String> peerUrls) {
  private static final Duration ASK_NEW = Duration.ofSeconds(1);
  private static final Duration ASK_EXISTING = Duration.ofSeconds(2);
  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);
  private static final int ROUNDS = 5;

  /** A name may be made together with its member, and be known some seconds after it started. */
  private static final int LOOK_UPS = 30;

  private static final Duration BETWEEN_LOOK_UPS = Duration.ofSeconds(1);

  static BootstrapPlan of(ServerConfig told, RandomSource random, MemberLookup lookup)
      throws StartException {
    var config = told.with(lookup.discover(told));
    requireOnePlace(config, lookup);
    return switch (config.initialCluster().state()) {
      case NEW -> atBirth(config, random, lookup);
      case EXISTING -> joining(config, random, lookup);
    };
  }

  /** Our peer URLs in --initial-cluster must lead to the ones that we advertise. */
  private static void requireOnePlace(ServerConfig config, MemberLookup lookup)
      throws StartException {
    var addresses = new PeerAddresses(lookup);
    var told = ownPeerUrls(config);
    var advertised = texts(config.listeners().advertisePeerUrls().stream());
    for (int lookUp = 1; ; lookUp++) {
      switch (addresses.compare(told, advertised)) {
        case Likeness.Same() -> {
          return;
        }
        case Likeness.Different() ->
            throw new StartException(
                ("--initial-cluster lists member %s with the peer URLs %s, but"
                        + " --initial-advertise-peer-urls is %s, which resolves to a different"
                        + " address")
                    .formatted(
                        config.identity().name(),
                        String.join(",", told),
                        String.join(",", advertised)));
        case Likeness.Unknown(var host) -> {
          if (lookUp == LOOK_UPS) {
            throw new StartException(
                ("failed to resolve host '%s': --initial-cluster lists member %s with the peer URLs"
                     + " %s and --initial-advertise-peer-urls is %s; both must resolve to the same"
                     + " address")
                    .formatted(
                        host,
                        config.identity().name(),
                        String.join(",", told),
                        String.join(",", advertised)));
          }
          lookup.rest(BETWEEN_LOOK_UPS);
        }
      }
    }
  }

  private static BootstrapPlan atBirth(
      ServerConfig config, RandomSource random, MemberLookup lookup) throws StartException {
    var birth = ClusterBirth.tableOf(initialUrls(config), config.initialCluster().token());
    long id = ClusterBirth.memberId(ownPeerUrls(config), config.initialCluster().token());
    var answers = ask(config, lookup, ASK_NEW);
    var ours = answers.stream().filter(known -> isOfOneBirth(known, birth, config)).toList();
    var loss = ours.isEmpty() ? noLoss() : lossOf(config, latest(ours));
    if (loss.isPresent()) {
      return comingBack(latest(ours), loss.get(), random);
    }
    for (var known : answers) {
      if (known.clusterId() == birth.clusterId()) {
        requireFirstStart(config, known, id);
      }
    }
    return new BootstrapPlan(birth, identity(birth, id, random), noLoss(), List.of());
  }

  private static Optional<Loss> noLoss() {
    return Optional.empty();
  }

  private static Optional<Loss> lossOf(ServerConfig config, MemberTable known) {
    return config.membership().rejoin() && hasAllOthers(known, config)
        ? Loss.of(known, config.identity().name(), ownPeerUrls(config))
        : Optional.empty();
  }

  /** Also if this member is at another address than at the birth, which made the ids. */
  private static boolean isOfOneBirth(MemberTable known, MemberTable birth, ServerConfig config) {
    String token = config.initialCluster().token();
    return known.clusterId() == birth.clusterId()
        || (!known.birth().isEmpty()
            && known.birth().stream()
                .allMatch(
                    member -> ClusterBirth.memberId(member.peerUrls(), token) == member.id()));
  }

  /**
   * Whether this is the cluster that the flags mean: every other member that they name is one of
   * it, or was when it began. A wrong address must not lead into another cluster.
   */
  private static boolean hasAllOthers(MemberTable known, ServerConfig config) {
    var own = ownPeerUrls(config);
    var there =
        Stream.concat(known.members().stream(), known.birth().stream())
            .flatMap(member -> member.peerUrls().stream())
            .collect(Collectors.toSet());
    return initialUrls(config).values().stream()
        .flatMap(List::stream)
        .filter(url -> !own.contains(url))
        .allMatch(there::contains);
  }

  static BootstrapPlan comingBack(MemberTable known, Loss loss, RandomSource random) {
    long id = Lineage.next(loss.ids().getFirst(), loss.voted(), random.nextLong());
    return new BootstrapPlan(
        known.atBirth(), identity(known, id, random), Optional.of(loss), known.peerUrls());
  }

  private static BootstrapPlan joining(
      ServerConfig config, RandomSource random, MemberLookup lookup) throws StartException {
    for (int round = 1; ; round++) {
      try {
        var table = latest(config, lookup);
        // Not before the others had time to hear that an operator has replaced it.
        var loss = round == ROUNDS ? lossOf(config, table) : noLoss();
        if (loss.isPresent()) {
          return comingBack(table, loss.get(), random);
        }
        var self = requireSameMembers(config, table, new PeerAddresses(lookup));
        requireFirstStart(config, table, self.id());
        return new BootstrapPlan(
            table.atBirth(), identity(table, self.id(), random), noLoss(), List.of());
      } catch (StartException e) {
        if (round == ROUNDS) {
          throw e;
        }
        // The peer that answers may not have heard yet that we were added; others may be starting.
        lookup.rest(BETWEEN_ROUNDS);
      }
    }
  }

  private static MemberTable latest(ServerConfig config, MemberLookup lookup)
      throws StartException {
    var answers = ask(config, lookup, ASK_EXISTING);
    if (answers.isEmpty()) {
      throw new StartException(
          "cannot fetch cluster info from peer urls: no member in --initial-cluster" + " responds");
    }
    return latest(answers);
  }

  /** Names come later than their members, and leave the version as it is. */
  static MemberTable latest(List<MemberTable> answers) {
    return Collections.max(
        answers,
        Comparator.comparingLong(MemberTable::version)
            .thenComparingLong(
                table -> table.members().stream().filter(Member::isStarted).count()));
  }

  /** All peers are asked at once. */
  private static List<MemberTable> ask(ServerConfig config, MemberLookup lookup, Duration timeout) {
    var own = ownPeerUrls(config);
    return initialUrls(config).values().stream()
        .flatMap(List::stream)
        .filter(url -> !own.contains(url))
        .toList()
        .parallelStream()
        .map(url -> lookup.ask(url, timeout))
        .flatMap(Optional::stream)
        .toList();
  }

  /** MB-id: an id whose member has run before is nothing for an empty disk. */
  private static void requireFirstStart(ServerConfig config, MemberTable table, long id)
      throws StartException {
    // A member that rejoined is still in the cluster, although its first ID was removed.
    boolean rejoined = table.isRemoved(id) && Lineage.successor(table, id).isPresent();
    if (table.isRemoved(id) && !rejoined) {
      throw new StartException(
          "member %x was removed from the cluster; add it again and start it with".formatted(id)
              + " --initial-cluster-state=existing");
    }
    var known = rejoined ? Lineage.successor(table, id) : table.find(id);
    if (known.isPresent() && (rejoined || known.get().hasRun())) {
      throw new StartException(
          "member %s has already been bootstrapped, and this data directory is empty: %s"
              .formatted(
                  config.identity().name(),
                  known.get().incarnation() == PeerDisks.RESTORED_ELSEWHERE
                      ? "the cluster was restored from a backup; restore this member from the same"
                          + " backup"
                      : "its data was lost or its volume is not mounted. If a majority of the other"
                          + " members is running, remove the member, add it again and start it"
                          + " with --initial-cluster-state=existing. Otherwise run keelson"
                          + " recover on the newest remaining data"));
    }
  }

  private static Member requireSameMembers(
      ServerConfig config, MemberTable table, PeerAddresses addresses) throws StartException {
    var told = initialUrls(config);
    if (told.size() != table.members().size()) {
      throw new StartException(
          "member count is unequal: --initial-cluster lists %d, the cluster has %d"
              .formatted(told.size(), table.members().size()));
    }
    for (var entry : told.entrySet()) {
      if (find(table, entry.getValue(), addresses).isEmpty()) {
        throw new StartException(
            "unmatched member '%s' while checking PeerURLs: the cluster has no member at %s"
                .formatted(entry.getKey(), String.join(",", entry.getValue())));
      }
    }
    return find(table, ownPeerUrls(config), addresses)
        .orElseThrow(
            () ->
                new StartException(
                    "the cluster has no member with the peer URLs %s: run keelson member add first"
                        .formatted(String.join(",", ownPeerUrls(config)))));
  }

  private static Optional<Member> find(
      MemberTable table, List<String> urls, PeerAddresses addresses) {
    return table.members().stream()
        .filter(member -> addresses.compare(member.peerUrls(), urls) instanceof Likeness.Same)
        .findFirst();
  }

  private static ServerIdentity identity(MemberTable table, long id, RandomSource random) {
    return new ServerIdentity(table.clusterId(), id, random.nextLong() | 1);
  }

  private static Map<String, List<String>> initialUrls(ServerConfig config) {
    return config.initialCluster().peerUrls();
  }

  /** As the list of the initial members has them: all members make the same ids of that. */
  static List<String> ownPeerUrls(ServerConfig config) {
    return texts(config.initialCluster().own(config.identity().name()).stream());
  }

  private static List<String> texts(Stream<MemberUrl> urls) {
    return urls.map(MemberUrl::toString).toList();
  }
}
