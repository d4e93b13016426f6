package dev.keelson.server.bootstrap;

import static dev.keelson.server.bootstrap.Refusal.CANNOT_REJOIN_YET;
import static dev.keelson.server.bootstrap.Refusal.EXCLUDED;
import static dev.keelson.server.bootstrap.Refusal.REMOVED;

import dev.keelson.server.bootstrap.StartupPlan.Create;
import dev.keelson.server.bootstrap.StartupPlan.MoveAside;
import dev.keelson.server.bootstrap.StartupPlan.QueryPeers;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.bootstrap.StartupPlan.ReplayWal;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DataSummary;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.Exclusion;
import dev.keelson.server.datadir.Exclusion.State;
import dev.keelson.server.datadir.PreviousIdentity;
import dev.keelson.storage.wal.WalException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides about data that the cluster has excluded. The data is moved aside only if the other
 * members can take this one back without it, because a recovery may need it otherwise.
 */
record ReadmissionPlanner(StartupFacts facts, MemberData member) {
  private static final Duration ASK = Duration.ofSeconds(2);

  /** Whether the next start repairs this exclusion by rejoining. */
  static boolean heals(Exclusion exclusion, ServerConfig config, DataDirectory directory) {
    return exclusion.state().heals() && config.membership().rejoin() && !directory.hasFirstLayout();
  }

  /** For an exclusion that the next start does not repair. */
  static String advice(Exclusion exclusion) {
    return exclusion.state().heals()
        ? "move the data directory aside and start the member again; with --rejoin=false, first"
            + " remove the member and add it again"
        : exclusion.state().advice();
  }

  static String twoHistories(String name) {
    return "member %s has data from another timeline than that of its peers".formatted(name);
  }

  /**
   * Plans for intact data.
   *
   * @param restart plans a start on the data, given whether the exclusion is over
   */
  StartupPlan plan(DataSummary data, Function<Boolean, StartupPlan> restart) {
    if (member.membership().exclusion().isEmpty()) {
      return restart.apply(false);
    }
    var recorded = member.membership().exclusion().get();
    // A write may have arrived while the member was stopping.
    var exclusion =
        recorded.state() == State.FALSE_START && data.hasClientWrites()
            ? new Exclusion(State.CONFLICT, twoHistories(facts.name()), List.of())
            : recorded;
    // A conflict may be over if the peers have their data back. Otherwise they refuse again.
    boolean retries =
        exclusion.state() == State.CONFLICT && data.members().orElseThrow().members().size() > 1;
    return facts.after(
        new ReplayWal(),
        latest -> {
          boolean isOver = retries || latest.endsWithRecovery();
          if (isOver || exclusion.state() == State.REMOVED) {
            return restart.apply(isOver);
          }
          return heals(exclusion, facts.config(), facts.directory())
              ? queryMembers(exclusion)
              : EXCLUDED.because(
                  "%s: %s. To start on this data anyway, delete %s",
                  exclusion.reason(), advice(exclusion), Exclusion.path(facts.directory().home()));
        });
  }

  /** A member that rejoined while one of its volumes was missing has files of two IDs later. */
  StartupPlan withUnreadableWal(WalException cause) {
    if (cause instanceof WalException.Foreign foreign
        && Lineage.areRelated(id(), foreign.foundMemberId())) {
      String reason =
          ("member %s was replaced automatically while one of its volumes was missing, so"
                  + " its data is from id %x and its WAL from id %x")
              .formatted(facts.name(), id(), foreign.foundMemberId());
      var exclusion = new Exclusion(State.REPLACED, reason, List.of());
      if (heals(exclusion, facts.config(), facts.directory())) {
        return queryMembers(exclusion);
      }
    }
    return Refusal.of(cause, facts.directory().root());
  }

  /** Queries the URLs of the marker and the flags, and then the members that those peers list. */
  private StartupPlan queryMembers(Exclusion exclusion) {
    var first =
        Stream.concat(exclusion.peerUrls().stream(), facts.urls().others().stream()).toList();
    return query(
        first.stream(),
        responses ->
            query(
                responses.values().stream()
                    .flatMap(table -> table.peerUrls().stream())
                    .filter(url -> !first.contains(url)),
                more -> {
                  more.putAll(responses);
                  return decide(exclusion, more);
                }));
  }

  private StartupPlan query(
      Stream<String> urls, Function<Map<String, MemberTable>, StartupPlan> next) {
    var others = urls.distinct().filter(url -> !facts.urls().own().contains(url)).toList();
    return facts.after(
        new QueryPeers(others, ASK, 0),
        responses -> {
          var ours = new TreeMap<>(responses);
          ours.values()
              .removeIf(table -> table.clusterId() != member.file().identity().clusterId());
          return next.apply(ours);
        });
  }

  private StartupPlan decide(Exclusion exclusion, Map<String, MemberTable> responses) {
    String reason = exclusion.reason();
    if (responses.isEmpty()) {
      return CANNOT_REJOIN_YET.because(
          "%s: no other member responds; start the other members", reason);
    }
    var table = StartupFacts.newest(responses.values());
    var previous = PreviousIdentity.of(table, facts.name(), facts.urls().own());
    if (exclusion.state() == State.FALSE_START) {
      return previous.isPresent()
          ? new MoveAside(new Rejoin(table, previous.get()))
          : startEmpty(reason);
    }
    if (Lineage.isRemovedByOperator(table, id())) {
      return REMOVED.because(
          "member %s (%x) was removed from the cluster; %s",
          facts.name(), id(), State.REMOVED.advice());
    }
    // A peer responds before it has applied its WAL, which may hold this member's name.
    if (previous.isEmpty()
        && exclusion.state() == State.OLD_COPY
        && table.find(id()).filter(self -> !self.isStarted()).isPresent()) {
      return CANNOT_REJOIN_YET.because(
          "%s: no other member knows its name yet; start the other members", reason);
    }
    if (previous.isEmpty()) {
      return EXCLUDED.because(
          "%s, and the cluster has no member with its name%s", reason, Refusal.REPLACE_MEMBER);
    }
    var others =
        table.voters().stream().filter(one -> !previous.get().ids().contains(one.id())).toList();
    int needed = table.voters().size() / 2 + 1;
    if (others.size() < needed) {
      return EXCLUDED.because(
          "%s: the other voters cannot form a quorum without it; stop them, and run keelson recover"
              + " on the newest data",
          reason);
    }
    long running = others.stream().filter(voter -> runsWithItsData(voter, responses)).count();
    return running < needed
        ? CANNOT_REJOIN_YET.because(
            "%s: rejoining requires %d other running voters, but found %d; start them, or run"
                + " keelson recover on the newest data if they are lost",
            reason, needed, running)
        : new MoveAside(new Rejoin(table, previous.get()));
  }

  private StartupPlan startEmpty(String reason) {
    if (facts.urls().others().isEmpty()) {
      return CANNOT_REJOIN_YET.because(
          "%s: the cluster has no member with this name; add the member, and start it with the"
              + " flags that keelson member add prints",
          reason);
    }
    var plan = NewMemberPlanner.plan(facts);
    return plan instanceof Create create ? new MoveAside(create) : plan;
  }

  /** A process that lost its own data responds too, but does not list itself as that member. */
  private static boolean runsWithItsData(Member voter, Map<String, MemberTable> responses) {
    return voter.peerUrls().stream()
        .flatMap(url -> Stream.ofNullable(responses.get(url)))
        .flatMap(table -> table.find(voter.id()).stream())
        .anyMatch(itself -> itself.isStarted() && itself.incarnation() == voter.incarnation());
  }

  private long id() {
    return member.file().identity().memberId();
  }
}
