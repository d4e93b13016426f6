package dev.keelson.server.bootstrap;

import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.replication.transport.MemberQuery;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the other processes of a cluster report about themselves, by peer URL. */
public record PeerHealth(Map<String, MemberQuery.Answer> responses) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** A peer that can send a store. */
  public record Source(long id, String url) {}

  /** Asks at these URLs, and then the other members that the responses list. Blocks. */
  static PeerHealth query(MemberLookup lookup, long clusterId, List<String> urls) {
    var responses = new TreeMap<String, MemberQuery.Answer>();
    Consumer<String> ask =
        url ->
            lookup
                .askHealth(url, TIMEOUT)
                .filter(response -> response.members().clusterId() == clusterId)
                .ifPresent(response -> responses.put(url, response));
    urls.stream().distinct().forEach(ask);
    var health = new PeerHealth(responses);
    health.members().stream()
        .flatMap(table -> table.peerUrls().stream())
        .filter(url -> !urls.contains(url))
        .forEach(ask);
    return health;
  }

  /** The newest table of the healthy peers, or else of all. An outsider has no leader. */
  Optional<MemberTable> members() {
    var healthy = responses.values().stream().filter(one -> one.waitsFor().isEmpty()).toList();
    var tables =
        (healthy.isEmpty() ? responses.values() : healthy)
            .stream().map(MemberQuery.Answer::members).toList();
    return tables.isEmpty() ? Optional.empty() : Optional.of(StartupFacts.newest(tables));
  }

  /** Whether the member runs on its own data, has a leader, and knows of no corruption. */
  private boolean isHealthy(Member member) {
    return of(member)
        .filter(
            response ->
                response.waitsFor().isEmpty() && !Lineage.areRelated(response.by(), member.id()))
        .flatMap(response -> response.members().find(member.id()).stream())
        .anyMatch(itself -> itself.isStarted() && itself.incarnation() == member.incarnation());
  }

  /** The peers that know this member's data directory and offer a store, the newest first. */
  List<Source> sources(ServerIdentity self, long minIndex) {
    return responses.entrySet().stream()
        .filter(one -> one.getValue().by() != self.memberId())
        .filter(one -> one.getValue().snapshotIndex() >= Math.max(1, minIndex))
        .filter(
            one ->
                one.getValue().members().find(self.memberId()).stream()
                    .anyMatch(known -> known.incarnation() == self.incarnation()))
        .sorted(Comparator.comparingLong(one -> -one.getValue().snapshotIndex()))
        .map(one -> new Source(one.getValue().by(), one.getKey()))
        .toList();
  }

  /** Why the others cannot replace the member with this ID now. */
  Optional<String> obstacleToRejoin(MemberTable table, long id) {
    var others =
        table.members().stream()
            .filter(one -> one.id() != id && !Lineage.areRelated(one.id(), id))
            .toList();
    int needed = table.voters().size() / 2 + 1;
    long ready = others.stream().filter(one -> !one.learner() && isHealthy(one)).count();
    if (ready < needed) {
      return Optional.of(
          "a rejoin requires %d other healthy voters, but found %d".formatted(needed, ready));
    }
    return others.stream()
        .filter(one -> isRejoining(table, one))
        .findFirst()
        .map(one -> "member " + one.nameOrId() + " must finish its rejoin first");
  }

  /**
   * Why a member without data must not vote for this candidate; empty if it may. Only a peer that
   * has met an earlier disk of the member can have counted on that disk.
   */
  Optional<String> obstacleToFirstVote(ServerIdentity self, long candidate) {
    var tables =
        responses.values().stream()
            .filter(response -> response.by() != self.memberId())
            .map(MemberQuery.Answer::members)
            .toList();
    if (tables.isEmpty()) {
      return Optional.of("no other member responds");
    }
    if (tables.stream()
        .flatMap(table -> table.find(self.memberId()).stream())
        .anyMatch(known -> known.hasRun() && known.incarnation() != self.incarnation())) {
      return Optional.of("a peer knows it with another data directory");
    }
    var others =
        StartupFacts.newest(tables).voters().stream()
            .filter(voter -> voter.id() != self.memberId())
            .toList();
    var absent = others.stream().filter(voter -> from(voter).findAny().isEmpty()).toList();
    // With the candidate's followers still in its term, the others cannot have elected a leader.
    var followers =
        others.stream()
            .filter(voter -> from(voter).anyMatch(response -> response.termLeader() == candidate))
            .map(Member::id)
            .toList();
    int voters = others.size() + 1;
    boolean wasLastLeader = followers.contains(candidate) && followers.size() >= voters / 2;
    // Two majorities of an even number of voters share a second member.
    boolean isRedundant = voters % 2 == 0 && others.size() - absent.size() >= voters / 2;
    return absent.isEmpty() || wasLastLeader || isRedundant
        ? Optional.empty()
        : Optional.of(
            absent.stream()
                .map(voter -> voter.nameOrId() + " at " + String.join(",", voter.peerUrls()))
                .collect(Collectors.joining(" and ", "only ", " can rule that out")));
  }

  /** A process that rejoins at the member's address has another ID. */
  private Stream<MemberQuery.Answer> from(Member member) {
    return of(member).filter(response -> response.by() == member.id());
  }

  private boolean isRejoining(MemberTable table, Member member) {
    boolean awaitsPromotion = member.learner() && Lineage.replacedVoter(table, member.id());
    return of(member)
        .anyMatch(response -> awaitsPromotion || Lineage.areRelated(response.by(), member.id()));
  }

  private Stream<MemberQuery.Answer> of(Member member) {
    return member.peerUrls().stream().flatMap(url -> Stream.ofNullable(responses.get(url)));
  }
}
