package dev.keelson.server.bootstrap;

import static dev.keelson.server.bootstrap.Refusal.ADDRESS_MISMATCH;
import static dev.keelson.server.bootstrap.Refusal.BACKUPS_EXIST;
import static dev.keelson.server.bootstrap.Refusal.CANNOT_JOIN;
import static dev.keelson.server.bootstrap.Refusal.ID_ALREADY_USED;
import static dev.keelson.server.bootstrap.Refusal.WOULD_SPLIT_CLUSTER;

import dev.keelson.server.bootstrap.PeerAddresses.Likeness;
import dev.keelson.server.bootstrap.StartupPlan.AwaitCaller;
import dev.keelson.server.bootstrap.StartupPlan.Bootstrap;
import dev.keelson.server.bootstrap.StartupPlan.Discover;
import dev.keelson.server.bootstrap.StartupPlan.FindBackups;
import dev.keelson.server.bootstrap.StartupPlan.Join;
import dev.keelson.server.bootstrap.StartupPlan.QueryPeers;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.bootstrap.StartupPlan.Resolve;
import dev.keelson.server.bootstrap.StartupPlan.Wait;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.config.ServerConfig.InitialCluster.State;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.datadir.PreviousIdentity;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides how a member without data enters its cluster: it bootstraps, joins or rejoins. */
final class NewMemberPlanner {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** A DNS name may be created with its member, and resolve some seconds after the start. */
  private static final int LOOKUPS = 30;

  /** The responding peer may not have heard of the addition yet, and others may be starting. */
  private static final int JOIN_ROUNDS = 5;

  private static final Duration JOIN_PAUSE = Duration.ofMillis(500);

  private static final int BACKUP_WAIT_SECONDS = 15;

  /** Covers three connection attempts of a peer, and delays a start by less than 2 s. */
  static final Duration LISTEN = Duration.ofMillis(1_800);

  /** With backups the start fails otherwise. Up to 0.3.0, a rejected peer pauses for up to 5 s. */
  private static final Duration LISTEN_WITH_BACKUPS = Duration.ofSeconds(6);

  private final StartupFacts facts;
  private final ServerConfig config;
  private final PeerUrlFlags urls;
  private final boolean isFirstStart;

  private NewMemberPlanner(StartupFacts facts, boolean isFirstStart) {
    this.facts = facts;
    this.config = facts.config();
    this.urls = facts.urls();
    this.isFirstStart = isFirstStart;
  }

  /** Looks for an earlier cluster before it bootstraps a new one (MB-bootstrap). */
  static StartupPlan plan(StartupFacts facts) {
    return plan(facts, true);
  }

  private static StartupPlan plan(StartupFacts facts, boolean isFirstStart) {
    return facts.after(
        new Discover(),
        found ->
            new NewMemberPlanner(facts.with(facts.config().with(found)), isFirstStart)
                .checkAddress(1));
  }

  /** For a member with a part of its data: neither looks for backups nor listens for peers. */
  static StartupPlan planLaterStart(StartupFacts facts) {
    return plan(facts, false);
  }

  /** The member's URLs in {@code --initial-cluster} must lead to the advertised ones. */
  private StartupPlan checkAddress(int round) {
    String own = String.join(",", urls.own());
    String advertised = String.join(",", urls.advertised());
    return withAddresses(
        List.of(urls.own()),
        List.of(urls.advertised()),
        round,
        addresses ->
            switch (addresses.compare(urls.own(), urls.advertised())) {
              case Likeness.Same() ->
                  config.initialCluster().state() == State.NEW
                      ? bootstrap(1, OptionalLong.empty())
                      : join(1);
              case Likeness.Different() ->
                  ADDRESS_MISMATCH.because(
                      "--initial-cluster lists member %s with the peer URLs %s, but"
                          + " --initial-advertise-peer-urls is %s, which resolves to a different"
                          + " address",
                      facts.name(), own, advertised);
              case Likeness.Unknown unused when round < LOOKUPS ->
                  facts.after(new Wait(SECOND, round, ""), waited -> checkAddress(round + 1));
              case Likeness.Unknown(String host) ->
                  ADDRESS_MISMATCH.because(
                      "failed to resolve host '%s': --initial-cluster lists member %s with the peer"
                          + " URLs %s and --initial-advertise-peer-urls is %s; both must resolve to"
                          + " the same address",
                      host, facts.name(), own, advertised);
            });
  }

  /** Resolves the hosts, unless every wanted list of URLs is spelled like a known one. */
  private StartupPlan withAddresses(
      Collection<List<String>> wanted,
      List<List<String>> known,
      int round,
      Function<PeerAddresses, StartupPlan> next) {
    var spellings = known.stream().map(Set::copyOf).toList();
    if (wanted.stream().map(Set::copyOf).allMatch(spellings::contains)) {
      return next.apply(new PeerAddresses(unused -> Set.of()));
    }
    var hosts =
        Stream.concat(wanted.stream(), known.stream())
            .flatMap(List::stream)
            .flatMap(url -> PeerUrl.parse(url).filter(parsed -> !parsed.isSocketFile()).stream())
            .map(PeerUrl::host)
            .collect(Collectors.toSet());
    return facts.after(
        new Resolve(hosts, round),
        found -> next.apply(new PeerAddresses(host -> found.getOrDefault(host, Set.of()))));
  }

  /**
   * Plans for {@code --initial-cluster-state=new}.
   *
   * @param waitingSince the end of the first wait for a member with data
   */
  private StartupPlan bootstrap(int round, OptionalLong waitingSince) {
    String token = config.initialCluster().token();
    var initial = ClusterBirth.tableOf(config.initialCluster().peerUrls(), token);
    var plan = new Bootstrap(initial, ClusterBirth.memberId(urls.own(), token));
    return facts.after(
        new QueryPeers(urls.others(), SECOND, round),
        responses -> {
          // A published name shows that the cluster has had a quorum.
          boolean isRunning =
              responses.values().stream()
                  .filter(table -> table.clusterId() == initial.clusterId())
                  .anyMatch(table -> table.members().stream().anyMatch(Member::isStarted));
          return planIfKnown(responses.values(), plan)
              .orElseGet(
                  () ->
                      isRunning || !isFirstStart ? plan : checkBackups(plan, round, waitingSince));
        });
  }

  /** Empty unless one of these peers knows that this member has had data. */
  private Optional<StartupPlan> planIfKnown(Collection<MemberTable> responses, Bootstrap plan) {
    var related = responses.stream().filter(table -> isSameCluster(table, plan.cluster())).toList();
    return (related.isEmpty()
            ? Optional.<StartupPlan>empty()
            : rejoin(StartupFacts.newest(related)))
        .or(
            () ->
                related.stream()
                    .filter(table -> table.clusterId() == plan.cluster().clusterId())
                    .flatMap(table -> refuseUsedId(table, plan.id()).stream())
                    .findFirst());
  }

  /** Also if this member now has another address than the one from which the IDs were derived. */
  private boolean isSameCluster(MemberTable known, MemberTable initial) {
    String token = config.initialCluster().token();
    return known.clusterId() == initial.clusterId()
        || (!known.birth().isEmpty()
            && known.birth().stream()
                .allMatch(
                    member -> ClusterBirth.memberId(member.peerUrls(), token) == member.id()));
  }

  /**
   * A wrong address must not lead into another cluster, so it must know every peer of the flags.
   */
  private Optional<StartupPlan> rejoin(MemberTable known) {
    var knownUrls =
        Stream.concat(known.peerUrls().stream(), known.atBirth().peerUrls().stream()).toList();
    return config.membership().rejoin() && knownUrls.containsAll(urls.others())
        ? PreviousIdentity.of(known, facts.name(), urls.own())
            .map(previous -> new Rejoin(known, previous))
        : Optional.empty();
  }

  /** Exits rather than waits indefinitely, so that the next start finds a volume mounted late. */
  private StartupPlan checkBackups(Bootstrap plan, int round, OptionalLong waitingSince) {
    boolean isAlone = urls.others().isEmpty();
    var withoutBackups =
        isAlone && urls.isReachableFromOtherHosts() ? awaitCaller(plan, LISTEN, plan) : plan;
    var backups = config.resources().backup();
    if (backups.isEmpty()) {
      return withoutBackups;
    }
    return facts.after(
        new FindBackups(backups.get().location()),
        found -> {
          if (found.isEmpty()) {
            return withoutBackups;
          }
          return isAlone
              ? awaitCaller(plan, LISTEN_WITH_BACKUPS, refuseForBackups(found.get()))
              : awaitMemberWithData(found.get(), round, waitingSince);
        });
  }

  private StartupPlan awaitMemberWithData(String location, int round, OptionalLong waitingSince) {
    String warning =
        "this member has no data, but %s holds backups: waiting %d s for a member with data"
            .formatted(location, BACKUP_WAIT_SECONDS);
    return facts.after(
        new Wait(SECOND, round, warning),
        now -> {
          long since = waitingSince.orElse(now);
          return Math.max(round, Duration.ofNanos(now - since).toSeconds()) < BACKUP_WAIT_SECONDS
              ? bootstrap(round + 1, OptionalLong.of(since))
              : refuseForBackups(location);
        });
  }

  /**
   * The flags of a cluster's first member name no peers, but later members keep calling it. After a
   * restore or a takeover of etcd, their cluster ID may not be the one that the flags give.
   */
  private StartupPlan awaitCaller(Bootstrap plan, Duration timeout, StartupPlan otherwise) {
    boolean needsTls = urls.own().stream().allMatch(PeerUrl::isHttps);
    return facts.after(
        new AwaitCaller(MemberLookup.ANY_CLUSTER, timeout),
        claimed -> {
          var callers =
              claimed.stream()
                  .filter(url -> PeerUrl.parse(url).isPresent())
                  .filter(url -> !needsTls || PeerUrl.isHttps(url))
                  .toList();
          return callers.isEmpty()
              ? otherwise
              : facts.after(
                  new QueryPeers(callers, SECOND.multipliedBy(2), 1),
                  responses -> {
                    var own = responses.values().stream().filter(it -> expects(it, plan)).toList();
                    if (own.isEmpty() && !responses.isEmpty()) {
                      return otherwise; // the caller's cluster merely had this address before
                    }
                    return planIfKnown(own, plan)
                        .orElseGet(() -> refuseToSplit(callers, !own.isEmpty()));
                  });
        });
  }

  /** Neither a name nor an address identifies a member, because containers reuse both. */
  private boolean expects(MemberTable table, Bootstrap plan) {
    return table.clusterId() == plan.cluster().clusterId()
        || table.members().stream()
            .filter(member -> member.name().equals(facts.name()))
            .flatMap(member -> member.peerUrls().stream())
            .anyMatch(urls.own()::contains);
  }

  private StartupPlan refuseToSplit(List<String> callers, boolean isExpected) {
    return WOULD_SPLIT_CLUSTER.because(
        "this member has no data, but the member at %s expects it in an existing cluster%s, so"
            + " there would be two separate clusters. If the volume of %s is not mounted, mount"
            + " it. To rejoin, list all members in --initial-cluster and set"
            + " --initial-cluster-state=existing. To start a new cluster, first stop the"
            + " members of the existing one, or remove this member from it",
        String.join(",", callers),
        isExpected ? "" : " and does not respond to queries",
        facts.directory().root());
  }

  private StartupPlan refuseForBackups(String location) {
    return BACKUPS_EXIST.because(
        "this member has no data and would start a new cluster, but %s holds backups. If the volume"
            + " of %s is not mounted, mount it. If other members have data, start them first. If"
            + " all data is lost, run 'keelson snapshot restore' on every member. To start a new,"
            + " empty cluster, set --backup-dir to an empty location",
        location, facts.directory().root());
  }

  /** Plans for {@code --initial-cluster-state=existing}. */
  private StartupPlan join(int round) {
    var plan =
        facts.after(
            new QueryPeers(urls.others(), SECOND.multipliedBy(2), round),
            responses -> join(responses.values(), round));
    return plan instanceof Refuse && round < JOIN_ROUNDS
        ? facts.after(new Wait(JOIN_PAUSE, round, ""), unused -> join(round + 1))
        : plan;
  }

  private StartupPlan join(Collection<MemberTable> responses, int round) {
    if (responses.isEmpty()) {
      return CANNOT_JOIN.because(
          "cannot fetch cluster info from peer urls: no member in --initial-cluster responds");
    }
    var table = StartupFacts.newest(responses);
    // Not before the peers have had time to hear that an operator has replaced this member.
    var rejoin = rejoin(table).filter(unused -> round == JOIN_ROUNDS);
    if (rejoin.isPresent()) {
      return rejoin.get();
    }
    var listed = config.initialCluster().peerUrls();
    if (listed.size() != table.members().size()) {
      return CANNOT_JOIN.because(
          "member count is unequal: --initial-cluster lists %d, the cluster has %d",
          listed.size(), table.members().size());
    }
    var known = table.members().stream().map(Member::peerUrls).toList();
    return withAddresses(listed.values(), known, round, addresses -> join(table, addresses));
  }

  private StartupPlan join(MemberTable table, PeerAddresses addresses) {
    for (var listed : config.initialCluster().peerUrls().entrySet()) {
      if (addresses.find(table, listed.getValue()).isEmpty()) {
        return CANNOT_JOIN.because(
            "unmatched member '%s' while checking PeerURLs: the cluster has no member at %s",
            listed.getKey(), String.join(",", listed.getValue()));
      }
    }
    return addresses
        .find(table, urls.own())
        .map(self -> refuseUsedId(table, self.id()).orElse(new Join(table, self.id())))
        .orElseGet(
            () ->
                CANNOT_JOIN.because(
                    "the cluster has no member with the peer URLs %s: run keelson member add first",
                    String.join(",", urls.own())));
  }

  /** An ID that has had data must not start on an empty disk (MB-id). */
  private Optional<StartupPlan> refuseUsedId(MemberTable table, long id) {
    if (Lineage.isRemovedByOperator(table, id)) {
      return Optional.of(
          ID_ALREADY_USED.because(
              "member %x was removed from the cluster; add it again and start it with"
                  + " --initial-cluster-state=existing",
              id));
    }
    var known =
        table.isRemoved(id) ? Lineage.successor(table, id) : table.find(id).filter(Member::hasRun);
    return known.map(
        member ->
            ID_ALREADY_USED.because(
                "member %s has already been bootstrapped, and this data directory is empty: %s",
                facts.name(),
                member.incarnation() == PeerIncarnations.RESTORED_ELSEWHERE
                    ? "the cluster was restored from a backup; restore this member from the same"
                        + " backup"
                    : "its data was lost or its volume is not mounted. If a majority of the other"
                        + " members is running, remove the member, add it again and start it with"
                        + " --initial-cluster-state=existing. Otherwise run keelson recover on"
                        + " the newest remaining data"));
  }
}
