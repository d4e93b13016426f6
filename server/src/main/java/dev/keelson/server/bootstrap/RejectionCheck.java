package dev.keelson.server.bootstrap;

import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.transport.MemberQuery;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a member obeys a peer that rejects it. A peer from another timeline cannot stop a
 * working quorum (ADR 33). Blocks, and is confined to one thread.
 */
final class RejectionCheck {
  private static final Logger log = LoggerFactory.getLogger(RejectionCheck.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final int IGNORED_WITHOUT_LEADER = 15;

  private final MemberLookup lookup;
  private final MemberStorage storage;
  private final ReplicaInbox replica;

  private final Set<Long> outsiders = new HashSet<>();
  private int rejectionsWithoutLeader;

  RejectionCheck(MemberLookup lookup, MemberStorage storage, ReplicaInbox replica) {
    this.lookup = lookup;
    this.storage = storage;
    this.replica = replica;
  }

  /** Without a response nothing is decided: the peer rejects the next connection too. */
  boolean mustObey(long peer, List<String> urls, boolean knowsOtherData) {
    var self = storage.identity();
    var table = storage.store().members().table();
    boolean isAlone = table.hasOnlyFounder(self.memberId());
    boolean isRestored = ServerIdentity.isRestored(self.clusterId(), self.incarnation());
    boolean isEmpty = !isRestored && !hasClientData();
    if (isEmpty && (knowsOtherData || isAlone)) {
      return true;
    }
    var response = ask(urls).findFirst();
    if (response.isEmpty()) {
      return false;
    }
    var theirs = response.get().members();
    if (isAlone) {
      // The other one of two voters cannot have a leader without the founder.
      return hasLeader(urls) || (!isRestored && theirs.voters().size() <= 2);
    }
    boolean hasQuorum = hasLeaderWithout(peer, table);
    if (!knowsOtherData && !isMajorityRemoved(table, theirs) && knowsSameDisks(theirs)) {
      return !hasQuorum; // after an ordinary removal, no leader keeps this member
    }
    if (!hasQuorum) {
      // A forced member has a later term, and so causes an election itself.
      boolean mayBeElecting = replica.hasHadLeader() || outsiders.contains(peer);
      return (!mayBeElecting || ++rejectionsWithoutLeader > IGNORED_WITHOUT_LEADER)
          && hasLeader(urls);
    }
    rejectionsWithoutLeader = 0;
    if (outsiders.add(peer)) {
      log.error(
          "ignoring the member at {}, which has another timeline under the same cluster ID, as"
              + " after a restore or a forced recovery. This member is part of a quorum, and keeps"
              + " serving. Stop the side that clients must not use, and keep its data",
          String.join(",", urls));
    }
    return false;
  }

  /** Leases do not count: clients grant them on their own, and without keys they hold nothing. */
  private boolean hasClientData() {
    var auth = storage.store().auth().published().current();
    return storage.store().current().revision() > 1
        || !auth.users().isEmpty()
        || !auth.roles().isEmpty();
  }

  private boolean hasLeader(List<String> urls) {
    var stranger = MemberQuery.leaderProbe(urls);
    return urls.stream()
        .flatMap(url -> lookup.ask(url, stranger, TIMEOUT).stream())
        .anyMatch(MemberQuery.Answer::hasLeader);
  }

  /** A forced recovery removes members without their votes, and without their newest entries. */
  static boolean isMajorityRemoved(MemberTable ours, MemberTable theirs) {
    var voters = ours.voters();
    return 2 * voters.stream().filter(one -> theirs.isRemoved(one.id())).count() > voters.size();
  }

  private boolean knowsSameDisks(MemberTable theirs) {
    return theirs.members().stream()
        .filter(one -> one.hasRun() && one.incarnation() != PeerIncarnations.RESTORED_ELSEWHERE)
        .map(one -> storage.peerIncarnations().matchOf(one.id(), one.incarnation()))
        .allMatch(
            match -> match == PeerIncarnations.Match.KNOWN || match == PeerIncarnations.Match.NEW);
  }

  /** A member that has just started may be rejected before its leader has reached it. */
  private boolean hasLeaderWithout(long peer, MemberTable table) {
    var self = storage.identity();
    var now = replica.status();
    return now.hasLeader()
        ? now.leaderId() != peer
        : table.voters().stream()
            .filter(voter -> voter.id() != peer && voter.id() != self.memberId())
            .flatMap(voter -> ask(voter.peerUrls()))
            .filter(MemberQuery.Answer::hasLeader)
            .flatMap(response -> response.members().find(self.memberId()).stream())
            .anyMatch(known -> known.incarnation() == self.incarnation());
  }

  private Stream<MemberQuery.Answer> ask(List<String> urls) {
    return urls.stream()
        .flatMap(url -> lookup.askHealth(url, TIMEOUT).stream())
        .filter(response -> response.members().clusterId() == storage.identity().clusterId());
  }
}
