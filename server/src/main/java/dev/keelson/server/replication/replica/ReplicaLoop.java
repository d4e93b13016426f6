package dev.keelson.server.replication.replica;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.raft.Consensus;
import dev.keelson.raft.Effect;
import dev.keelson.raft.Entry;
import dev.keelson.raft.Input;
import dev.keelson.raft.Message;
import dev.keelson.raft.Output;
import dev.keelson.raft.Proposal;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.membership.MembershipChange;
import dev.keelson.server.health.HealthMonitor;
import dev.keelson.server.health.Stages;
import dev.keelson.server.replication.transport.PeerTransport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one worker around the Raft node ("keelson-replica"): it gathers inputs, steps the node and
 * hands its effects on. It decides nothing about Raft. In a server its thread is the event loop of
 * the peer connections (ADR 14).
 */
public final class ReplicaLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoop.class);
  private static final int MAX_DRAIN = 1024;

  /** As in one append of the node. */
  private static final long MAX_APPEND_BYTES = 1L << 20;

  /** Election timeouts for which a serializable read keeps commit notices prompt. */
  private static final int SERIALIZABLE_READ_MEMORY = 60;

  private final Consensus node;
  private final ReplicaInbox inbox;
  private final ReplicaLimits limits;
  private final ReplicaLog log;
  private final StateMachine stateMachine;
  private final SnapshotShipper snapshots;
  private final CommitNotices notices = new CommitNotices();
  private final OutgoingMessages outgoing;
  private final PendingProposals pending;
  private final DurabilityGate gate;
  private final Clock clock;
  private final MemberFailure failure;
  private final Rounds rounds = new Rounds();

  // Owned by the replica thread.
  private final ReplicaMeasures measures = new ReplicaMeasures();
  private final PendingReads reads = new PendingReads(measures);
  private final HeldProposals held;
  private final HealthMonitor health;
  private final LeaderlessLog leaderless;
  private final TickSource ticks;
  private final LogRelease logRelease;
  private final ArrayDeque<List<Entry>> unapplied = new ArrayDeque<>();
  private List<Proposal> offering = List.of();
  private RaftStatus status;
  private long persistedSeen;
  private long bytesSinceSync;
  private long appliedSeen;
  private long appliedTerm;
  private long handedToApply;

  /** Commit notices must not wait until this has counted down. */
  private long serializableReadTicks;

  /** The highest index that any follower has accepted. */
  private long highestAccepted;

  /** A loop around this node, not started yet. */
  public ReplicaLoop(
      Consensus node,
      ReplicaInbox inbox,
      ReplicaLog log,
      StateMachine stateMachine,
      SnapshotShipper snapshots,
      PeerTransport transport,
      LogRetention retention,
      MemberFailure failure) {
    this.node = node;
    this.inbox = inbox;
    this.limits = inbox.limits;
    this.log = log;
    this.stateMachine = stateMachine;
    this.snapshots = snapshots;
    this.outgoing = new OutgoingMessages(transport, MAX_APPEND_BYTES, notices);
    this.pending = inbox.pending;
    this.gate = inbox.gate;
    this.clock = inbox.clock;
    this.failure = failure;
    this.status = node.status();
    this.appliedSeen = status.appliedIndex();
    this.handedToApply = appliedSeen;
    this.held = new HeldProposals(pending, 2 * limits.electionNanos(), 3 * limits.electionNanos());
    this.health =
        new HealthMonitor(
            limits.healthPolicy(),
            inbox.health,
            transport,
            inbox.walLatency::medianNanos,
            this::step);
    this.leaderless =
        new LeaderlessLog(
            limits.electionNanos(), () -> inbox.health.decision().space().isSuspended());
    this.ticks = new TickSource(limits, clock.nanoTime());
    this.logRelease = new LogRelease(log, retention);
  }

  public ReplicaMeasures measures() {
    return measures;
  }

  public void start() {
    inbox.worker.start(rounds);
  }

  /** Ends the worker; clients that still wait are answered "server stopped". */
  @Override
  public void close() {
    inbox.shut();
    inbox.worker.close();
    reads.failAll(EtcdError.STOPPED);
    inbox.failReaders();
    pending.failAll(EtcdError.STOPPED);
  }

  private final class Rounds implements Round {
    private final Work work = new Work();

    @Override
    public long run() {
      if (inbox.isOpen()) {
        work.gather();
        measures.gathered(work.size());
        long nowNanos = clock.nanoTime();
        stepAll(work, nowNanos);
        notices.committed(status.commitIndex(), nowNanos);
        outgoing.flush(nowNanos);
        // Committed entries that are not handed on wait for the WAL or for the state machine.
        boolean entriesWait = status.commitIndex() > handedToApply;
        boolean mayResend = appliedTerm < status.term() && pending.size() > 0;
        inbox.wakeFor(
            entriesWait || needsDurability(), entriesWait || mayResend || reads.waitForStore());
      }
      long endNanos = clock.nanoTime();
      return Math.min(ticks.nanosUntilNext(endNanos), outgoing.nanosUntilDue(endNanos));
    }

    @Override
    public boolean gathersLoad() {
      return work.size() >= BUSY_BATCH;
    }

    @Override
    public boolean hasWork() {
      return inbox.hasWork(persistedSeen, appliedSeen);
    }

    @Override
    public void failed(Throwable cause) {
      inbox.shut();
      failure.memberFailed("keelson-replica", cause);
    }
  }

  /**
   * Whether the node would act when more of its log is durable. A candidate counts its own vote. A
   * leader counts its own log, which completes no quorum before a follower has accepted more than
   * is committed. A follower's promises leave through the gate.
   */
  private boolean needsDurability() {
    return switch (status.role()) {
      case FOLLOWER, LEARNER -> false;
      case PRE_CANDIDATE, CANDIDATE -> true;
      case LEADER ->
          highestAccepted > status.commitIndex() || status.configuration().voters().size() == 1;
    };
  }

  /**
   * Messages of peers and reports of durable entries come first: client work never delays them
   * (OV-shed).
   */
  private void stepAll(Work work, long nowNanos) {
    if (ticks.isLate(nowNanos) && status.isLeader() && status.configuration().voters().size() > 1) {
      measures.heartbeatLate();
    }
    if (ticks.wasAway(nowNanos)) {
      comeBack(nowNanos);
    }
    if (inbox.repairs.isRequested()) {
      serveRepairs();
    }
    for (var message : work.messages) {
      if (message instanceof Message.AppendAccepted accepted) {
        highestAccepted = Math.max(highestAccepted, accepted.matchIndex());
      }
      notices.received(message);
      step(new Input.Receive(withoutStaleRejections(message)));
    }
    for (var control : work.controls) {
      if (control instanceof Input.SnapshotInstalled(var snapshot)) {
        log.resetTo(snapshot.position());
        handedToApply = snapshot.position().index();
        held.termApplied(snapshot.position().term());
      }
      var output = step(control);
      if (control instanceof Input.Receive(Message.SnapshotArrived unused) && !installs(output)) {
        stateMachine.decline();
      }
    }
    reportPersisted();
    reportApplied();
    for (int due = ticks.due(nowNanos); due > 0; due--) {
      tick(nowNanos);
    }
    if (!work.proposals.isEmpty()) {
      propose(work.proposals);
    }
    for (var change : work.changes) {
      pending.handedOver(change.id(), status.term());
      step(new Input.ChangeMembership(change));
    }
    if (!work.readers.isEmpty()) {
      read(work.readers, nowNanos);
    }
  }

  private void serveRepairs() {
    if (inbox.repairs.serve(log, stateMachine, status, handedToApply) > appliedSeen) {
      health.skipsEntries();
    }
  }

  /** The rejection of an earlier attempt says nothing about a proposal that was sent again. */
  private Message withoutStaleRejections(Message message) {
    if (message
        instanceof Message.ForwardRejected(var from, var to, var term, var ids, var reason)) {
      if (reason == Effect.ProposalRejection.TRANSFERRING) {
        ids.forEach(held::markRefused);
      }
      // A former leader refuses late proposals in its current term.
      boolean isLate = term == status.term() && status.hasLeader() && from != status.leaderId();
      var current = ids.stream().filter(id -> !isLate && pending.isProposedIn(id, term)).toList();
      return new Message.ForwardRejected(from, to, term, current, reason);
    }
    return message;
  }

  private void read(List<Completion<Long>> readers, long nowNanos) {
    readers.removeIf(PendingReads::dropIfCancelled);
    if (!readers.isEmpty()) {
      long id = reads.add(readers, nowNanos + limits.requestTimeoutNanos());
      step(new Input.ReadRequest(id));
    }
  }

  /** The node orders the installation in the step that takes the arrival, or never. */
  private static boolean installs(Output output) {
    return output.effects().stream().anyMatch(Effect.InstallSnapshot.class::isInstance);
  }

  /**
   * TM-pause: the process stood still for longer than an election takes, and another member may
   * lead. No call is answered by what was known before: a leader steps down, and a follower asks
   * for its reads anew. Calls past their deadline time out.
   */
  private void comeBack(long nowNanos) {
    if (status.isLeader() && status.configuration().voters().size() == 1) {
      return; // nobody else can lead
    }
    LOG.warn(
        "process paused longer than the election timeout role={} term={}: a leader"
            + " steps down, and pending reads restart",
        status.role(),
        status.term());
    pending.expire(nowNanos);
    reads.expire(nowNanos);
    boolean led = status.isLeader();
    health.resumedAfterPause();
    if (led) {
      reads.failAll(EtcdError.LEADER_CHANGED);
    } else {
      reads.beginAnew().forEach(id -> step(new Input.ReadRequest(id)));
    }
  }

  private void reportPersisted() {
    long sequence = inbox.persisted.get();
    if (sequence != persistedSeen) {
      persistedSeen = sequence;
      bytesSinceSync = 0;
      step(new Input.Persisted(sequence));
    }
  }

  private void reportApplied() {
    long index = inbox.applied.get();
    if (index != appliedSeen) {
      appliedSeen = index;
      long termBefore = appliedTerm;
      while (!unapplied.isEmpty() && unapplied.getFirst().getLast().index() <= index) {
        appliedTerm = unapplied.removeFirst().getLast().term();
      }
      step(new Input.Applied(index));
      reads.applied(index);
      if (appliedTerm > termBefore) {
        held.termApplied(appliedTerm);
        offerHeld();
      }
    }
  }

  private void tick(long nowNanos) {
    health.tick(
        status,
        new Stages(
            log.busyNanos() / 1_000_000,
            bytesSinceSync,
            handedToApply,
            stateMachine.steps(),
            stateMachine.runningIndex()));
    if (inbox.hadSerializableRead) {
      inbox.hadSerializableRead = false;
      serializableReadTicks = (long) SERIALIZABLE_READ_MEMORY * limits.electionTicks();
    } else if (serializableReadTicks > 0) {
      serializableReadTicks--;
    }
    step(new Input.Tick());
    leaderless.tick(status, nowNanos);
    held.tick(nowNanos, status.term(), status.hasLeader());
    if (!health.isInLongCommand()) { // its client gets the result, however long that takes
      pending.expire(nowNanos);
    }
    if (health.isApplyWaiting()) {
      reads.completeEarly(handedToApply, () -> unapplied.stream().flatMap(List::stream).toList());
    }
    reads.expire(nowNanos);
    offerHeld();
    serveRepairs();
    if (!inbox.repairs.isHeld()) {
      // A replacement can be ahead of the entries that the node has yet to pass on.
      long flushed = Math.min(inbox.flushed.get(), handedToApply);
      logRelease.release(
          Math.min(flushed, status.durableIndex()), status.lastIndex(), node.progress());
    }
  }

  private void propose(List<Proposal> gathered) {
    gathered.removeIf(proposal -> pending.dropIfCancelled(proposal.id()));
    if (stateMachine.isStopped()) { // its replacement would skip them, and so lose their results
      gathered.stream().filter(Proposal::forwardable).forEach(held::hold);
      gathered.removeIf(Proposal::forwardable);
    }
    if (gathered.isEmpty()) {
      return;
    }
    if (status.isLeader()) {
      for (var proposal : gathered) {
        pending.handedOver(proposal.id(), status.term());
      }
    } else {
      held.forwarded(gathered, status.term());
    }
    offering = gathered;
    step(new Input.Propose(gathered));
    offering = List.of();
  }

  private void offerHeld() {
    if (!held.isEmpty() && status.hasLeader()) {
      propose(held.take());
    }
  }

  private Output step(Input input) {
    var output = node.step(input);
    var before = status;
    status = output.status();
    inbox.publish(status);
    var interrupted = execute(output, status.term() > before.term());
    StatusLog.changed(before, status);
    measures.changed(before, status);
    boolean sameLeader = before.leaderId() == status.leaderId() && before.term() == status.term();
    if (!sameLeader && status.hasLeader()) {
      offerHeld();
    }
    for (long readId : interrupted) {
      step(new Input.ReadRequest(readId));
    }
    return output;
  }

  /** Returns the reads to repeat with the next leader: a transfer must not fail them. */
  private List<Long> execute(Output output, boolean isNewTerm) {
    var interrupted = new ArrayList<Long>(0);
    for (var effect : output.effects()) {
      switch (effect) {
        case Effect.Append append -> {
          if (append.mustSync()) {
            inbox.walLatency.appended(append.sequence());
          }
          for (var entry : append.entries()) {
            bytesSinceSync += entry.bytesInFlight();
          }
          log.append(append.sequence(), append.entries(), append.hardState(), append.mustSync());
        }
        case Effect.Send(var message) -> outgoing.send(hinted(message));
        case Effect.SendAfterDurable(var message, var sequence) ->
            gate.send(hinted(message), sequence);
        case Effect.Apply(var entries) -> {
          handedToApply = entries.getLast().index();
          unapplied.add(entries);
          stateMachine.apply(entries);
        }
        case Effect.ServeRead(var readId, var index) -> {
          reads.indexFound(readId, index);
          reads.applied(appliedSeen);
        }
        case Effect.FailRead(var readId, var reason) -> {
          if (isNewTerm && reason == Effect.ReadFailure.LEADER_CHANGED) {
            interrupted.add(readId);
          } else {
            reads.fail(readId, errorOf(reason));
          }
        }
        case Effect.RejectProposals rejected -> reject(rejected);
        case Effect.ShipSnapshot(var peer, var atLeastIndex) ->
            snapshots.ship(peer, atLeastIndex, status.term());
        case Effect.InstallSnapshot(var snapshot) -> {
          held.snapshotArrived();
          stateMachine.install(snapshot);
        }
      }
    }
    return interrupted;
  }

  /** Lets the leader delay the notice of a commit that no client of this member waits for. */
  private Message hinted(Message message) {
    if (message instanceof Message.AppendAccepted accepted
        && pending.size() == 0
        && serializableReadTicks == 0
        && !inbox.hadSerializableRead
        && !stateMachine.isWatched()) {
      return new Message.AppendAccepted(
          accepted.from(), accepted.to(), accepted.term(), accepted.matchIndex(), true);
    }
    return message;
  }

  /**
   * A proposal that the node rejects in the step that offers it never left this process. Without a
   * leader it is held, and offered again once there is one, until its time is over. A proposal that
   * a leader refuses during a leadership transfer waits for the next term. Any other rejection goes
   * to the client.
   */
  private void reject(Effect.RejectProposals rejected) {
    var refused = new HashSet<>(rejected.proposalIds());
    if (mayBeHeld(rejected.reason())) {
      for (var proposal : offering) {
        if (refused.remove(proposal.id())) {
          held.hold(proposal);
        }
      }
    }
    switch (rejected.reason()) {
      case TRANSFERRING -> refused.removeIf(id -> held.awaitNextLeader(id, clock.nanoTime()));
      // Of one that is not offered now, by the transport: no member says so.
      case NO_LEADER -> refused.removeIf(id -> held.holdUnsent(id, clock.nanoTime()));
      case NOT_LEADER, OVERLOADED, CONFIGURATION_CHANGED, CHANGE_UNDER_WAY, LEARNER_NOT_READY -> {}
    }
    for (var id : refused) {
      pending.fail(id, errorOf(rejected.reason()));
    }
  }

  private static boolean mayBeHeld(Effect.ProposalRejection reason) {
    return switch (reason) {
      case NO_LEADER, TRANSFERRING -> true;
      case NOT_LEADER, OVERLOADED, CONFIGURATION_CHANGED, CHANGE_UNDER_WAY, LEARNER_NOT_READY ->
          false;
    };
  }

  private static EtcdError errorOf(Effect.ReadFailure reason) {
    return switch (reason) {
      case LEADER_CHANGED -> EtcdError.LEADER_CHANGED;
      case LEADER_SILENT -> EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST;
      case OVERLOADED -> EtcdError.REQUEST_TOO_MANY_REQUESTS;
    };
  }

  private static EtcdError errorOf(Effect.ProposalRejection reason) {
    return switch (reason) {
      case NO_LEADER, TRANSFERRING, NOT_LEADER, CONFIGURATION_CHANGED, CHANGE_UNDER_WAY ->
          EtcdError.LEADER_CHANGED;
      case LEARNER_NOT_READY -> EtcdError.LEARNER_NOT_READY;
      case OVERLOADED -> EtcdError.REQUEST_TOO_MANY_REQUESTS;
    };
  }

  /** All that has gathered since the last round; reused. */
  private final class Work {
    private final List<Message> messages = new ArrayList<>();
    private final List<Input> controls = new ArrayList<>();
    private final List<Proposal> proposals = new ArrayList<>();
    private final List<MembershipChange> changes = new ArrayList<>();
    private final List<Completion<Long>> readers = new ArrayList<>();

    int size() {
      return messages.size() + controls.size() + proposals.size() + readers.size();
    }

    void gather() {
      messages.clear();
      controls.clear();
      proposals.clear();
      changes.clear();
      readers.clear();
      inbox.messages.drainTo(messages, MAX_DRAIN);
      inbox.controls.drainTo(controls, MAX_DRAIN);
      inbox.transfers.drainTo(controls, MAX_DRAIN);
      inbox.connections.drainTo(controls);
      inbox.proposals.drainTo(proposals, MAX_DRAIN);
      inbox.changes.drainTo(changes, MAX_DRAIN);
      inbox.readers.drainTo(readers, Integer.MAX_VALUE);
    }
  }
}
