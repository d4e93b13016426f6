package dev.keelson.server.replication.exhaustive;

import dev.keelson.machine.testing.FixedRandom;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.time.Clock;
import dev.keelson.raft.Consensus;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.role.TamperedMember;
import dev.keelson.raft.search.Exploration;
import dev.keelson.server.health.HealthMonitor;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.replication.replica.DurabilityGate;
import dev.keelson.server.replication.replica.LogRetention;
import dev.keelson.server.replication.replica.PendingProposals;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.replica.ReplicaLimits;
import dev.keelson.server.replication.replica.ReplicaLoop;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The production classes of one member, from a start to a power loss. Their clock stands still. */
final class Node {
  private static final ReplicaLimits LIMITS = ReplicaLimits.of(100, 1_000);
  private static final long ONE_PUT_BYTES = 9;
  private static final Clock STOPPED = () -> 0;

  final PendingProposals pending = new PendingProposals(LIMITS.maxPendingProposals(), STOPPED);
  final ReplicaInbox inbox;
  final ReplicaLoop loop;
  private final DurabilityGate gate;
  private final ManualWorker worker = new ManualWorker();

  /**
   * Starts the loop.
   *
   * @param restarts keeps the IDs of requests and reads apart from those of earlier starts
   */
  Node(Member member, Consensus.Factory cores, int restarts) {
    var base = member.store.content().descriptor();
    var core =
        cores.restore(
            config(member),
            new RestoredState(member.wal.hardState(), base, base.position().index()),
            member.wal.readable(),
            new FixedRandom(1_000 * restarts));
    gate = new DurabilityGate(member.links);
    long firstRequestId = 1_000 * member.id + 100L * restarts;
    inbox =
        new ReplicaInbox(
            worker,
            core.status(),
            LIMITS,
            pending,
            gate,
            new MemberHealth(),
            STOPPED,
            firstRequestId);
    loop =
        new ReplicaLoop(
            core,
            inbox,
            member.wal,
            member.store,
            member::ship,
            member.links,
            new LogRetention(1, 1, 1, 1),
            (_, cause) -> {
              throw cause instanceof RuntimeException e ? e : new IllegalStateException(cause);
            });
    loop.start();
  }

  /** In a repair, one put fills the apply window, so that a peer's store can be ahead of it. */
  private static RaftConfig config(Member member) {
    var usual = RaftConfig.defaults(member.id, LIMITS.electionTicks(), 1);
    return new RaftConfig(
        usual.id(),
        usual.electionTicks(),
        usual.heartbeatTicks(),
        usual.maxAppendBytes(),
        usual.maxInflightAppends(),
        usual.maxInflightBytes(),
        usual.maxUncommittedBytes(),
        member.scope.hasRepairs() ? ONE_PUT_BYTES : usual.maxApplyBytes(),
        usual.maxPendingReads());
  }

  /** As the next tick does. */
  void offerHeld() {
    Internals.call(loop, "offerHeld");
  }

  void round() {
    worker.run();
  }

  boolean hasWork() {
    return worker.hasWork();
  }

  /** Skips the timeout and the pre-vote, on which safety must not depend. */
  void startElection() {
    var status = inbox.status();
    long from = status.hasLeader() ? status.leaderId() : status.id() % Exploration.MEMBERS + 1;
    inbox.onMessage(new Message.TimeoutNow(from, status.id(), status.term()));
  }

  /** Takes the path of every step-down that the health monitor decides, whatever the reason. */
  void stepDown() {
    TamperedMember.part(loop, "health", HealthMonitor.class).resumedAfterPause();
  }

  long nextRequestId() {
    return TamperedMember.part(inbox, "nextRequestId", AtomicLong.class).get();
  }

  /** The messages that wait for the WAL. One sync releases all, so duplicates do not matter. */
  Set<Message> heldMessages() {
    var messages = new HashSet<Message>();
    for (Object held : TamperedMember.part(gate, "held", Collection.class)) {
      messages.add(TamperedMember.part(held, "message", Message.class));
    }
    return messages;
  }
}
