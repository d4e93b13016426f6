package dev.keelson.server.bootstrap;

import dev.keelson.server.bootstrap.StartupPlan.AwaitCaller;
import dev.keelson.server.bootstrap.StartupPlan.QueryHealth;
import dev.keelson.server.bootstrap.StartupPlan.ReadCorruptData;
import dev.keelson.server.bootstrap.StartupPlan.ReadErrorAge;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.bootstrap.StartupPlan.Repair;
import dev.keelson.server.bootstrap.StartupPlan.ReplaceStore;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.CorruptData;
import dev.keelson.server.datadir.PreviousIdentity;
import dev.keelson.server.health.StorageError;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Turns the refusal of corrupt data into the smallest repair (ADR 33): another read, a store from a
 * peer, or a rejoin.
 *
 * @param refusal applies if no repair is possible
 */
record RepairPlanner(StartupFacts facts, Refuse refusal) {
  private static final int MAX_REJOINS = 3;

  /** Peers try to connect at least once per second. */
  private static final Duration LISTEN = Duration.ofSeconds(3);

  static boolean waits(StartupPlan plan) {
    return plan instanceof Refuse refused
        && List.of(Refusal.CANNOT_REPAIR_YET, Refusal.READ_ERROR).contains(refused.reason());
  }

  StartupPlan plan() {
    var error = StorageError.of(refusal.exception());
    boolean isCorrupt =
        List.of(Refusal.CORRUPT, Refusal.DIVERGED, Refusal.WAL_LOST).contains(refusal.reason())
            || error.isBadFile();
    if (!isCorrupt || facts.config().membership().forceNewCluster()) {
      return refusal;
    }
    return unlessItMayPass(
        error == StorageError.UNREADABLE,
        () ->
            facts.after(
                new ReadCorruptData(),
                data ->
                    unlessItMayPass(
                        data.walError()
                            .map(StorageError::of)
                            .equals(Optional.of(StorageError.UNREADABLE)),
                        () -> repair(data))));
  }

  private StartupPlan unlessItMayPass(boolean isReadError, Supplier<StartupPlan> plan) {
    return isReadError
        ? facts.after(
            new ReadErrorAge(),
            age -> age.compareTo(Suspicion.LASTING) < 0 ? readError() : plan.get())
        : plan.get();
  }

  private Refuse readError() {
    var refused =
        Refusal.READ_ERROR.because("%s; a read has failed, and the error may pass", cause());
    refused.exception().initCause(refusal.exception());
    return refused;
  }

  private StartupPlan repair(CorruptData data) {
    return data.identity()
        .filter(unused -> !data.needsOperator())
        .filter(unused -> data.walBase().isPresent() || mayRejoin())
        .map(self -> findPeers(data, self))
        .orElse(refusal);
  }

  private boolean mayRejoin() {
    return facts.config().membership().rejoin() && !facts.directory().hasFirstLayout();
  }

  /** The flags of a cluster's first member name no peers, but later members keep calling it. */
  private StartupPlan findPeers(CorruptData data, ServerIdentity self) {
    var own = facts.urls().own();
    var known =
        Stream.concat(
                data.members().stream().flatMap(table -> table.peerUrls().stream()),
                facts.urls().others().stream())
            .filter(url -> !own.contains(url))
            .toList();
    Function<List<String>, StartupPlan> query =
        urls ->
            facts.after(
                new QueryHealth(self.clusterId(), urls), peers -> decide(data, self, peers));
    boolean needsTls = own.stream().allMatch(PeerUrl::isHttps);
    return known.isEmpty()
        ? facts.after(
            new AwaitCaller(self.clusterId(), LISTEN),
            claimed ->
                query.apply(
                    claimed.stream().filter(url -> !needsTls || PeerUrl.isHttps(url)).toList()))
        : query.apply(known);
  }

  private StartupPlan decide(CorruptData data, ServerIdentity self, PeerHealth peers) {
    if (peers.members().isEmpty()) {
      boolean isAlone =
          data.members()
              .filter(table -> table.find(self.memberId()).isPresent())
              .map(table -> table.members().size() == 1)
              .orElse(facts.urls().others().isEmpty());
      return isAlone ? refusal : refuse(Refusal.CANNOT_REPAIR_YET, "no other member responds");
    }
    if (data.walBase().isPresent()) {
      var sources = peers.sources(self, data.walBase().getAsLong());
      if (!sources.isEmpty()) {
        return new ReplaceStore(cause(), sources);
      }
    }
    return mayRejoin()
        ? rejoin(data, self, peers)
        : refuse(Refusal.CANNOT_REPAIR_YET, StoreFetcher.NO_SOURCE);
  }

  /** Also for a lost store, if the other members are healthy but too old to send one. */
  private StartupPlan rejoin(CorruptData data, ServerIdentity self, PeerHealth peers) {
    var table = peers.members().orElseThrow();
    var obstacle = peers.obstacleToRejoin(table, self.memberId());
    if (obstacle.isPresent()) {
      return refuse(
          Refusal.CANNOT_REPAIR_YET,
          data.walBase().isPresent() ? StoreFetcher.NO_SOURCE : obstacle.get());
    }
    var previous =
        PreviousIdentity.of(table, facts.name(), facts.urls().own())
            .filter(
                one ->
                    one.ids().stream().allMatch(id -> isOwn(table.find(id).orElseThrow(), self)));
    if (previous.isEmpty()) {
      return refuse(
          refusal.reason(), "the cluster does not know this data as member " + facts.name());
    }
    if (data.repairs() >= MAX_REJOINS) {
      return refuse(
          Refusal.CANNOT_REPAIR_YET,
          "the limit of %d corrupt copies is reached: ".formatted(MAX_REJOINS)
              + "replace the disk, or move member.lost* out of "
              + facts.directory().root());
    }
    return StoreFetcher.lackOfSpace(data.storeBytes(), data.freeBytes())
        .<StartupPlan>map(lack -> refuse(Refusal.CANNOT_REPAIR_YET, lack))
        .orElseGet(() -> new Repair(cause(), new Rejoin(table, previous.get())));
  }

  /** Under the same ID, a cluster of another timeline knows another data directory. */
  private static boolean isOwn(Member known, ServerIdentity self) {
    return Lineage.areRelated(known.id(), self.memberId())
        || (known.id() == self.memberId()
            && (self.incarnation() == 0 || known.incarnation() == self.incarnation()));
  }

  private String cause() {
    return String.valueOf(refusal.exception().getMessage()).replace(Refusal.REPLACE_MEMBER, "");
  }

  private Refuse refuse(Refusal reason, String obstacle) {
    var refused = reason.because("%s; %s%s", cause(), obstacle, Refusal.REPLACE_MEMBER);
    refused.exception().initCause(new IOException(cause()));
    return refused;
  }
}
