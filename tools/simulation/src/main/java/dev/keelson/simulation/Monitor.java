package dev.keelson.simulation;

import dev.keelson.raft.EntryType;
import dev.keelson.raft.Message;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of Raft and of the state machine after every event, on the member
 * concerned.
 */
final class Monitor {
  private static final int LOOKS_AT_BUDGETS = 16;

  private final Chronicle chronicle;
  private final Configurations configurations;
  private final Map<Long, Seen> members = new TreeMap<>();
  private final Map<Long, Long> leaders = new HashMap<>();
  private final Map<Vote, Long> votes = new HashMap<>();

  /** By member, the last entry that was durable on a disk which an older copy has replaced. */
  private final Map<Long, Long> forgotten = new HashMap<>();

  private final Places places = new Places();
  private final List<Committed> committed = new ArrayList<>();
  private final Map<Long, Long> revisionAt = new HashMap<>();
  private final Map<Long, Long> stateAt = new HashMap<>();
  private final Unrest unrest = new Unrest();
  private final List<LongConsumer> awaitLeader = new ArrayList<>();
  private int elections;
  private long looks;
  private boolean looking;

  private record Vote(long member, long term) {}

  /**
   * A committed entry.
   *
   * @param inTerm term of the first member that knew it as committed
   */
  private record Committed(long chain, long term, long inTerm) {}

  /** What was last seen of one member. */
  private static final class Seen {
    LogShadow log = new LogShadow();
    long term;
    long commit;
    long applied;
    long durableTerm;

    /** The disk stopped in the middle of an operation: unsynced data may be durable, or not. */
    boolean torn;

    Configuration configuration = new Configuration(-1, List.of(), List.of(), List.of(), List.of());

    MvccStore store;
    long installed;

    Seen(MvccStore store) {
      this.store = store;
    }

    boolean holds(long index, long chain) {
      return log.durableChainAt(index) == chain
          || (torn && log.chainAt(index) == chain)
          || installed >= index;
    }

    /** The last entry that may be durable. */
    long durable() {
      return Math.max(torn ? log.last() : log.durableLast(), installed);
    }
  }

  Monitor(Chronicle chronicle, Configuration birth) {
    this.chronicle = chronicle;
    this.configurations = new Configurations(birth);
    committed.add(new Committed(1, 0, 0));
  }

  Configurations configurations() {
    return configurations;
  }

  /** Counts elections and snapshots of each member. */
  Unrest unrest() {
    return unrest;
  }

  /** Runs once, when the next leader is elected, before it sends anything. */
  void whenElected(LongConsumer action) {
    awaitLeader.add(action);
  }

  Places places() {
    return places;
  }

  /** The number of leaders elected so far. */
  int elections() {
    return elections;
  }

  /** The number of entries that any member knows as committed. */
  long committedEntries() {
    return committed.size() - 1L;
  }

  private Seen seen(MemberLife life) {
    return members.computeIfAbsent(life.id(), member -> new Seen(life.core().store().current()));
  }

  // ---- Starts and crashes -----------------------------------------------------------------------

  /** DU-ack, DU-vote: what an earlier process of this member synced is still there. */
  void started(MemberLife life) {
    // Peers ignore a wiped member: it need not keep the promises of the one before.
    if (!life.isWiped()) {
      unnoticed(() -> keepsItsPromises(life));
    }
  }

  private void keepsItsPromises(MemberLife life) {
    var before = seen(life);
    var core = life.core();
    var now = new Seen(core.store().current());
    now.term = core.replica().status().term();
    now.durableTerm = now.term;
    check("I8", now.term >= before.durableTerm, life, "forgot term %d", before.durableTerm);
    now.log.follow(core.log(), this::committedChain);
    now.log.synced();
    long base = core.log().firstIndex() - 1;
    long kept = Math.min(before.log.durableLast(), before.log.unsyncedFrom() - 1);
    // A snapshot also removes a tail that follows an entry other than the committed one, even if
    // the machine stops before the log has recorded that.
    boolean wasFollowed = base == 0 || before.log.durableChainAt(base) == committedChain(base);
    if (kept > base && wasFollowed) {
      check(
          "I25",
          now.log.chainAt(kept) == before.log.durableChainAt(kept),
          life,
          "synced entry %d is missing after the restart; the log ends at %d",
          kept,
          now.log.last());
    }
    now.applied = core.store().current().applied().index();
    // I15: the flushed store has the state that every member has at this entry.
    sameState("I15", life, now.applied, core.store().current().contentHash());
    if (base == now.applied && base > before.installed && before.log.durableChainAt(base) == 0) {
      life.count("starts with a store ahead of the WAL");
    }
    now.installed = now.applied;
    now.commit = now.applied;
    members.put(life.id(), now);
    chronicle.restarted(life);
  }

  /** The member gets an old copy of its disk: it forgets its promises, its peers do not. */
  void rolledBack(long member) {
    forgotten.put(member, durableAt(member));
    members.remove(member);
    votes.keySet().removeIf(vote -> vote.member == member);
  }

  /** The process has ended; only its disk remains. */
  void ended(SimulatedMember member) {
    chronicle.ended(member);
  }

  /** The disk stopped the machine during this process. */
  void torn(MemberLife life) {
    if (isWatched(life)) {
      var seen = seen(life);
      unnoticed(() -> followLog(life, seen));
      seen.torn = true;
    }
  }

  private static boolean isWatched(MemberLife life) {
    return life.isBegun() && !life.isWiped();
  }

  /** A worker has run once. Each run of the log's worker ends with a sync of everything written. */
  void roundDone(MemberLife life, String worker) {
    if (worker.equals("keelson-wal") && isWatched(life)) {
      var seen = seen(life);
      unnoticed(() -> followLog(life, seen));
      seen.log.synced();
      seen.durableTerm = life.core().replica().status().term();
    }
  }

  /** I2: a vote counts once it has left its member. */
  void released(MemberLife life, Message message) {
    if (life.isWiped()) {
      return;
    }
    switch (message) {
      case Message.VoteResponse(_, var to, var term, var preVote, var granted) -> {
        if (granted && !preVote) {
          voted(life, term, to);
        }
      }
      case Message.VoteRequest request -> {
        if (!request.preVote()) {
          voted(life, request.term(), life.id());
        }
      }
      case Message.AppendRequest _,
          Message.AppendAccepted _,
          Message.AppendRejected _,
          Message.Heartbeat _,
          Message.HeartbeatResponse _,
          Message.ReadIndexRequest _,
          Message.ReadIndexResponse _,
          Message.ForwardProposals _,
          Message.ForwardChange _,
          Message.ForwardRejected _,
          Message.SnapshotArrived _,
          Message.TimeoutNow _ -> {} // not checked here
    }
  }

  private void voted(MemberLife life, long term, long candidate) {
    var earlier = votes.putIfAbsent(new Vote(life.id(), term), candidate);
    check(
        "I2",
        earlier == null || earlier == candidate,
        life,
        "voted for %x in term %d after voting for %x",
        candidate,
        term,
        earlier);
    if (earlier == null && candidate == life.id()) {
      unrest.stands(candidate);
    }
  }

  // ---- After every event ------------------------------------------------------------------------

  void look(MemberLife life) {
    if (isWatched(life)) {
      unnoticed(() -> lookAt(life));
    }
  }

  /** Whether the monitor itself is reading from a disk: read faults do not affect it. */
  boolean isLooking() {
    return looking;
  }

  void unnoticed(Runnable look) {
    boolean before = looking;
    looking = true;
    try {
      look.run();
    } finally {
      looking = before;
    }
  }

  private void lookAt(MemberLife life) {
    var seen = seen(life);
    var core = life.core();
    var status = core.replica().status();
    check("I8", status.term() >= seen.term, life, "term decreased from %d", seen.term);
    check(
        "I8",
        status.commitIndex() >= seen.commit,
        life,
        "commit index decreased from %d",
        seen.commit);
    seen.term = status.term();
    // Before the log, where a second leader's first entry would be reported as I3.
    long leader = leaders.getOrDefault(status.term(), life.id());
    check(
        "I1",
        status.role() != Role.LEADER || leader == life.id(),
        life,
        "is a second leader of term %d, after %x",
        status.term(),
        leader);
    followLog(life, seen);
    if (status.role() == Role.LEADER) {
      leads(life, seen, status);
    }
    if (status.commitIndex() > seen.commit) {
      commits(life, seen, status);
    }
    if (!status.configuration().equals(seen.configuration)) {
      seen.configuration = status.configuration();
      configurations.inForce(life, status.configuration(), committedEntries());
    }
    applies(life, seen, status);
    if (++looks % LOOKS_AT_BUDGETS == 0) {
      Budgets.check(life);
    }
  }

  private void followLog(MemberLife life, Seen seen) {
    long changed = seen.log.follow(life.core().log(), this::committedChain);
    check(
        "I9",
        changed > seen.commit || changed > seen.log.last(),
        life,
        "entry %d changed although the commit index is %d",
        changed,
        seen.commit);
    check("I9", seen.log.last() >= seen.commit, life, "lost committed entry %d", seen.commit);
    for (long index = changed; index <= seen.log.last(); index++) {
      long term = seen.log.termAt(index);
      check(
          "I3",
          places.isTheSame(index, term, seen.log.chainAt(index)),
          life,
          "entry %d of term %d differs between members",
          index,
          term);
    }
  }

  private void leads(MemberLife life, Seen seen, RaftStatus status) {
    var earlier = leaders.putIfAbsent(status.term(), life.id());
    if (earlier == null) {
      elections++;
      complete(life, seen, status.term());
      configurations.leads(life);
      var waiting = List.copyOf(awaitLeader);
      awaitLeader.clear();
      waiting.forEach(action -> action.accept(life.id()));
    }
    for (PeerProgress peer : life.core().progress()) {
      check(
          "I10",
          peer.nextIndex() > peer.matchIndex(),
          life,
          "next index is not above match index: %s",
          peer);
      var there = members.get(peer.id());
      long durable = durableAt(peer.id());
      // A later leader may have cut entries that this one still counts, but it can commit nothing
      // more.
      boolean followsAnother = there != null && there.term > status.term();
      check(
          "I10",
          followsAnother || peer.matchIndex() <= durable,
          life,
          "counts entry %d as durable on %x, which has synced only %d",
          peer.matchIndex(),
          peer.id(),
          durable);
    }
  }

  /** I7: the leader of a term holds all that was committed in earlier ones. */
  private void complete(MemberLife life, Seen seen, long term) {
    long index = committedEntries();
    while (index > 0 && committed.get((int) index).inTerm >= term) {
      index--;
    }
    if (index >= life.core().log().firstIndex()) {
      check(
          "I7",
          seen.log.chainAt(index) == committed.get((int) index).chain,
          life,
          "leads term %d without entry %d, which is committed",
          term,
          index);
    }
  }

  private void commits(MemberLife life, Seen seen, RaftStatus status) {
    long from = Math.max(seen.commit + 1, life.core().log().firstIndex());
    for (long index = from; index <= status.commitIndex(); index++) {
      long chain = seen.log.chainAt(index);
      if (index <= committedEntries()) {
        check(
            "I5",
            committed.get((int) index).chain == chain,
            life,
            "committed a different entry %d than other members",
            index);
      } else {
        check("I5", index == committedEntries() + 1, life, "commits %d out of order", index);
        committed.add(new Committed(chain, seen.log.termAt(index), status.term()));
        durableOnMajority(life, seen, status.configuration(), index, chain);
        for (var entry : life.core().log().read(index, index + 1, 1)) {
          if (entry.type() == EntryType.CONFIGURATION) {
            configurations.committed(entry);
            configurations.holdsWhatItMissed(this::durableAt);
          }
        }
      }
    }
    seen.commit = status.commitIndex();
  }

  /**
   * I6, by what the disks have synced. Since the last check a leader may have moved on to the next
   * configuration, and have counted by the one before, by the new one, or by each in turn.
   */
  private void durableOnMajority(
      MemberLife life, Seen seen, Configuration now, long index, long chain) {
    var before = seen.configuration.version() < 0 ? now : seen.configuration;
    check(
        "I6",
        holds(before, index, chain) || holds(now, index, chain),
        life,
        "committed entry %d, which is not durable on a quorum of %s or of %s",
        index,
        before,
        now);
  }

  long durableAt(long member) {
    var seen = members.get(member);
    return Math.max(seen == null ? 0 : seen.durable(), forgotten.getOrDefault(member, 0L));
  }

  private boolean holds(Configuration configuration, long index, long chain) {
    return holds(configuration.voters(), index, chain)
        && (!configuration.isJoint() || holds(configuration.outgoing(), index, chain));
  }

  private boolean holds(Collection<Long> voters, long index, long chain) {
    int durable = 0;
    for (long voter : voters) {
      var there = members.get(voter);
      if (there != null && there.holds(index, chain)) {
        durable++;
      }
    }
    return durable > voters.size() / 2;
  }

  private void applies(MemberLife life, Seen seen, RaftStatus status) {
    var store = life.core().store().current();
    var applied = store.applied();
    if (store != seen.store && applied.index() == seen.applied) {
      seen.store = store; // reopened, or replaced by a repair
    } else if (store != seen.store) {
      // A snapshot has replaced the store; the node learns of it next.
      seen.store = store;
      seen.installed = applied.index();
      unrest.installs(life.id());
      check(
          "I14", applied.index() <= committedEntries(), life, "installed an uncommitted snapshot");
    }
    check(
        "I14",
        applied.index() <= Math.max(status.commitIndex(), seen.installed),
        life,
        "applied %d, committed %d",
        applied.index(),
        status.commitIndex());
    check(
        "I14",
        applied.index() <= seen.installed || applied.term() <= seen.durableTerm || seen.torn,
        life,
        "applied an entry of term %d, which is not durable in its WAL",
        applied.term());
    check(
        "I8",
        applied.index() >= seen.applied,
        life,
        "applied index decreased from %d",
        seen.applied);
    if (applied.index() > seen.applied) {
      seen.applied = applied.index();
      var earlier = revisionAt.putIfAbsent(applied.index(), store.revision());
      check(
          "I13",
          earlier == null || earlier == store.revision(),
          life,
          "has revision %d after entry %d, others had %d",
          store.revision(),
          applied.index(),
          earlier);
      sameState("I13", life, applied.index(), store.contentHash());
      chronicle.follow(life);
    }
  }

  private void sameState(String invariant, MemberLife life, long index, long hash) {
    var earlier = stateAt.putIfAbsent(index, hash);
    check(
        invariant,
        earlier == null || earlier == hash,
        life,
        "state after entry %d differs from the state recorded earlier",
        index);
  }

  private long committedChain(long index) {
    return index < committed.size() ? committed.get((int) index).chain : 0;
  }

  private static void check(
      String invariant,
      boolean holds,
      MemberLife life,
      String message,
      @Nullable Object... arguments) {
    if (!holds) {
      throw new SimulationFailure(
          invariant, life.member().name() + " " + message.formatted(arguments));
    }
  }
}
