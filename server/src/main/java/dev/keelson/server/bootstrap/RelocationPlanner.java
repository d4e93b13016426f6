package dev.keelson.server.bootstrap;

import dev.keelson.server.bootstrap.StartupPlan.AwaitCaller;
import dev.keelson.server.bootstrap.StartupPlan.FindProcess;
import dev.keelson.server.bootstrap.StartupPlan.QueryPeers;
import dev.keelson.server.bootstrap.StartupPlan.ReplayWal;
import dev.keelson.server.bootstrap.StartupPlan.Restart;
import dev.keelson.server.bootstrap.StartupPlan.StartRestored;
import dev.keelson.server.bootstrap.StartupPlan.Updates;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.config.Flag;
import dev.keelson.server.datadir.DataSummary.WalCheck;
import dev.keelson.server.datadir.MemberFile;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides about a restored or copied data directory whose name or peer URLs differ from the flags.
 * As in etcd, the data decides which member this is. Unlike in etcd, the start is refused if it
 * would run a member twice or split a member from its running cluster.
 */
record RelocationPlanner(StartupFacts facts, MemberFile file, boolean deletesExclusion) {
  /** Also longer than the pause between a peer's connection attempts. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** What a restore records if it is given no peer URL. */
  private static final List<String> DEFAULT_URLS =
      List.of(Flag.INITIAL_ADVERTISE_PEER_URLS.defaultText());

  StartupPlan plan(MemberTable stored, WalCheck.Continues wal) {
    long id = file.identity().memberId();
    boolean isRestored =
        RestoredRevision.of(file.identity(), wal.base()).isPresent()
            && wal.lastIndex() == wal.base().index();
    var unchanged = start(isRestored, false, Optional.empty(), List.of());
    if (!isRenamed() && !isRestored && stored.find(id).filter(this::hasMoved).isEmpty()) {
      return unchanged;
    }
    return facts.after(
        new ReplayWal(),
        latest ->
            latest
                .members()
                .find(id)
                .map(
                    self ->
                        latest.isAlone(id)
                            ? startAlone(self, isRestored)
                            : startWithOthers(self, latest.members(), isRestored))
                .orElse(unchanged)); // it was added, and has not received that entry yet
  }

  private StartupPlan start(
      boolean isRestored,
      boolean renames,
      Optional<List<String>> peerUrls,
      List<String> ignoredPeers) {
    var updates = new Updates(deletesExclusion, renames, peerUrls, ignoredPeers);
    return isRestored ? new StartRestored(updates) : new Restart(updates);
  }

  private boolean isRenamed() {
    return !file.name().equals(facts.name());
  }

  private boolean hasMoved(Member self) {
    return Collections.disjoint(self.peerUrls(), facts.urls().advertised())
        && Collections.disjoint(self.peerUrls(), facts.urls().own());
  }

  /**
   * An ordinary restart keeps the URLs: they may come from {@code member update}, while the flags
   * are outdated. A member also never moves from TLS to plain text automatically.
   */
  private StartupPlan startAlone(Member self, boolean isRestored) {
    var advertised = facts.urls().advertised();
    boolean isForced = facts.config().membership().forceNewCluster();
    boolean takesUrls =
        hasMoved(self)
            && (self.peerUrls().equals(DEFAULT_URLS) || isRenamed() || isRestored || isForced)
            && !advertised.equals(DEFAULT_URLS)
            && (!PeerUrl.anySecure(self.peerUrls())
                || advertised.stream().allMatch(PeerUrl::isHttps));
    var newUrls = Optional.of(advertised).filter(unused -> takesUrls);
    if (isForced || !(takesUrls || isRenamed() || isRestored)) {
      return start(isRestored, isRenamed(), newUrls, List.of());
    }
    var plan = start(isRestored, isRenamed(), newUrls, facts.urls().others());
    // The flags of a cluster's first member often list no peers, but the peers keep calling it.
    return unlessExpectedBy(
        facts.urls().others(),
        0,
        takesUrls
            ? facts.after(
                new AwaitCaller(MemberLookup.ANY_CLUSTER, TIMEOUT),
                claimed -> unlessExpectedBy(claimed, 1, plan))
            : plan);
  }

  private StartupPlan unlessExpectedBy(List<String> urls, int round, StartupPlan otherwise) {
    return facts.after(
        new QueryPeers(urls, TIMEOUT, round),
        responses ->
            responses.entrySet().stream()
                .filter(response -> wouldSplit(response.getValue()))
                .findFirst()
                .<StartupPlan>map(
                    response ->
                        Refusal.WOULD_SPLIT_CLUSTER.because(
                            "cannot start member %s: %s holds a single-member cluster, but the"
                                + " member at %s is running, so there would be two separate"
                                + " clusters. To rejoin the running cluster, start this member with"
                                + " an empty data directory. To restore the cluster, stop all"
                                + " members and restore each with its --name and the same"
                                + " --initial-cluster. To run this data separately, add"
                                + " --force-new-cluster",
                            facts.name(), facts.directory().root(), response.getKey()))
                .orElse(otherwise));
  }

  /**
   * With the same ID it is a copy of this directory, or a cluster that has grown since the copy.
   */
  private boolean wouldSplit(MemberTable theirs) {
    return theirs.clusterId() == file.identity().clusterId()
        || theirs.members().stream().anyMatch(this::matchesFlags);
  }

  private boolean matchesFlags(Member member) {
    return member.name().equals(facts.name())
        || !Collections.disjoint(member.peerUrls(), facts.urls().advertised());
  }

  private StartupPlan startWithOthers(Member self, MemberTable members, boolean isRestored) {
    var plan = start(isRestored, isRenamed(), Optional.empty(), List.of());
    if (!hasMoved(self)) {
      return plan;
    }
    // The volumes of two members were mixed up. Addresses alone may be swapped, as between pods.
    if (isRenamed()
        && members.members().stream()
            .anyMatch(other -> other.id() != self.id() && matchesFlags(other))) {
      return Refusal.DATA_OF_ANOTHER_MEMBER.because(
          "%s belongs to member '%s' with peer URLs %s, but this member is configured as '%s' with"
              + " %s, which is another member of the same cluster",
          facts.directory().root(),
          file.name(),
          String.join(",", self.peerUrls()),
          facts.name(),
          String.join(",", facts.urls().advertised()));
    }
    return facts.after(
        new FindProcess(file.identity(), self.peerUrls()),
        url ->
            url.isEmpty()
                ? plan
                : Refusal.DATA_OF_ANOTHER_MEMBER.because(
                    "cannot start member %s: %s is a copy of the data of member %x, which is"
                        + " running at %s. Stop that process first. To add a member instead, run"
                        + " 'member add' and use an empty data directory. To run the copy as a"
                        + " separate cluster, add --force-new-cluster",
                    facts.name(), facts.directory().root(), self.id(), url.get()));
  }
}
