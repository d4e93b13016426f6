package dev.keelson.server.replication.replica;

import com.google.protobuf.CodedOutputStream;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberChange;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Input;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.MembershipChange;
import dev.keelson.server.cluster.version.CommandEnvelope;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.server.state.apply.ApplyResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The queues in front of the replica thread. Thread-safe; no method blocks. Queues are bounded;
 * what must not be lost is a number or one of a few, and takes no room in a queue.
 */
public final class ReplicaInbox implements Replica, MembershipLog, PeerListener {
  private static final int MAX_CONTROLS = 64;

  /** Operators are few; one change, or one transfer, is under way at a time. */
  private static final int MAX_ORDERS = 64;

  final Worker worker;
  final Mailbox<Message> messages;
  final Mailbox<Proposal> proposals;
  final Mailbox<Completion<Long>> readers;
  final Mailbox<MembershipChange> changes;
  final Mailbox<Input> controls;
  final Mailbox<Input> transfers;
  final ConnectionEvents connections;
  final AtomicLong persisted = new AtomicLong();
  final AtomicLong applied;
  final AtomicLong flushed = new AtomicLong();

  final ReplicaLimits limits;
  final PendingProposals pending;
  final DurabilityGate gate;
  final Clock clock;
  final WalLatency walLatency;
  final LogRepairs repairs;
  final MemberHealth health;

  /** Set by a serializable read, and cleared by the loop. */
  volatile boolean hadSerializableRead;

  private final AtomicLong nextRequestId;
  private volatile RaftStatus status;
  private volatile boolean hasHadLeader;
  private volatile long termLeader;
  private volatile boolean persistedWakes = true;
  private volatile boolean appliedWakes = true;
  private volatile boolean open = true;

  /**
   * An empty inbox.
   *
   * @param worker does the rounds of the loop
   * @param firstRequestId drawn at random at each start: an entry of an earlier run must not find a
   *     client of this one
   */
  public ReplicaInbox(
      Worker worker,
      RaftStatus initial,
      ReplicaLimits limits,
      PendingProposals pending,
      DurabilityGate gate,
      MemberHealth health,
      Clock clock,
      long firstRequestId) {
    this.worker = worker;
    this.status = initial;
    this.applied = new AtomicLong(initial.appliedIndex());
    this.limits = limits;
    this.pending = pending;
    this.gate = gate;
    this.health = health;
    this.repairs = new LogRepairs(worker);
    this.clock = clock;
    this.walLatency = new WalLatency(clock);
    this.nextRequestId = new AtomicLong(firstRequestId);
    this.messages = new Mailbox<>(limits.maxQueuedMessages(), worker);
    this.proposals = new Mailbox<>(limits.maxPendingProposals(), worker);
    this.readers = new Mailbox<>(limits.maxQueuedReads(), worker);
    this.changes = new Mailbox<>(MAX_ORDERS, worker);
    this.controls = new Mailbox<>(MAX_CONTROLS, worker);
    this.transfers = new Mailbox<>(MAX_ORDERS, worker);
    this.connections = new ConnectionEvents(worker);
  }

  // ---- What clients ask -------------------------------------------------------------------------

  @Override
  public void propose(Command command, Completion<ApplyResult> completion) {
    propose(command, true, completion);
  }

  @Override
  public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
    propose(command, false, completion);
  }

  private void propose(Command command, boolean forwardable, Completion<ApplyResult> completion) {
    if (!open) {
      completion.complete(new Outcome.Failure<>(EtcdError.STOPPED));
      return;
    }
    // A lease renewal can depend on a command of the leader, so clients must not crowd those out.
    if (forwardable && status.commitIndex() - applied.get() > limits.maxApplyBacklog()) {
      completion.complete(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
      return;
    }
    long requestId = nextRequestId.getAndIncrement();
    var proposal =
        new Proposal(requestId, forwardable, payload(requestId, CommandEnvelope.wrap(command)));
    long deadline = clock.nanoTime() + limits.requestTimeoutNanos();
    if (!pending.add(requestId, completion, deadline)) {
      completion.complete(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    } else if (!proposals.offer(proposal)) {
      pending.fail(requestId, EtcdError.REQUEST_TOO_MANY_REQUESTS);
    } else if (!open) {
      pending.fail(requestId, EtcdError.STOPPED); // shut meanwhile: no round may find it
    }
  }

  @Override
  public void change(
      MemberChange change, Configuration target, Completion<ApplyResult> completion) {
    if (!open) {
      completion.complete(new Outcome.Failure<>(EtcdError.STOPPED));
      return;
    }
    long requestId = nextRequestId.getAndIncrement();
    var note = payload(requestId, Command.newBuilder().setMemberChange(change).build());
    if (!pending.addForever(requestId, completion)) {
      completion.complete(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    } else if (!changes.offer(new MembershipChange(requestId, target, note))) {
      pending.fail(requestId, EtcdError.REQUEST_TOO_MANY_REQUESTS);
    } else if (!open) {
      pending.fail(requestId, EtcdError.STOPPED);
    }
  }

  @Override
  public void awaitReadIndex(Completion<Long> completion) {
    if (!open) {
      completion.complete(new Outcome.Failure<>(EtcdError.STOPPED));
    } else if (!readers.offer(completion)) {
      completion.complete(new Outcome.Failure<>(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    } else if (!open) {
      failReaders();
    }
  }

  @Override
  public RaftStatus status() {
    return status;
  }

  @Override
  public boolean isShedding() {
    return health.decision().isShedding();
  }

  @Override
  public boolean isCutOff() {
    return health.decision().shedding().isCutOff();
  }

  @Override
  public boolean hasCorruptStore() {
    return health.isCorrupt();
  }

  @Override
  public void servesSerializableRead() {
    if (!hadSerializableRead) { // most reads then share the cache line
      hadSerializableRead = true;
    }
  }

  public LogRepairs repairs() {
    return repairs;
  }

  public MemberHealth memberHealth() {
    return health;
  }

  /** The median time until recent WAL appends were durable. */
  public double walLatencySeconds() {
    return walLatency.medianNanos() / 1e9;
  }

  /** Of messages, proposals and reads, so many wait for the loop. */
  public Depth depth() {
    return new Depth(messages.size(), proposals.size(), readers.size());
  }

  /** What waits for the loop. */
  public record Depth(int messages, int proposals, int reads) {}

  /** Asks for another leader; whether it came about shows in the status. False when busy. */
  public boolean transferLeadership(long target) {
    return transfers.offer(new Input.TransferLeadership(target));
  }

  /**
   * Tells the node that this member stops soon: it will not lead again. {@link
   * RaftStatus#readyToStop} shows when no transfer of leadership is under way any more. False when
   * busy.
   */
  public boolean prepareToStop() {
    return transfers.offer(new Input.PrepareToStop());
  }

  // ---- What the other threads report ------------------------------------------------------------

  @Override
  public void onMessage(Message message) {
    if (message instanceof Message.SnapshotArrived) {
      // Its sender has been told that it was delivered.
      report(new Input.Receive(message));
    } else {
      messages.offer(message); // full: lost, as on a bad network
    }
  }

  @Override
  public void onConnected(long peer) {
    connections.add(new Input.PeerConnected(peer));
  }

  @Override
  public void onDisconnected(long peer) {
    connections.add(new Input.PeerUnreachable(peer));
  }

  @Override
  public void onGone(long peer) {
    connections.add(new Input.PeerGone(peer));
  }

  /** All appends up to this sequence are durable; called by the log's thread, in order. */
  public void persisted(long sequence) {
    gate.release(sequence);
    walLatency.persisted(sequence);
    persisted.set(sequence);
    if (persistedWakes) {
      worker.wake();
    }
  }

  /** The state machine has applied everything up to this index; called by its thread. */
  public void applied(long index) {
    applied.set(index);
    if (appliedWakes) {
      worker.wake();
    }
  }

  /** The store would survive a crash as of this index; called by its upkeep. */
  public void flushed(long index) {
    flushed.set(index);
  }

  /** A transfer asked for by {@link SnapshotShipper#ship} has ended. */
  public void snapshotShipped(long peer, long snapshotIndex, boolean delivered) {
    report(new Input.SnapshotShipped(peer, snapshotIndex, delivered));
  }

  /** The snapshot asked for by {@link StateMachine#install} is in place. */
  public void snapshotInstalled(SnapshotDescriptor snapshot) {
    applied.set(snapshot.position().index());
    report(new Input.SnapshotInstalled(snapshot));
  }

  private void report(Input outcome) {
    // At most one transfer a peer, one arrival and one installation are under way.
    Invariant.check(
        controls.offer(outcome),
        "the control queue is full and cannot take the outcome %s",
        outcome);
  }

  // ---- For the loop -----------------------------------------------------------------------------

  void publish(RaftStatus newStatus) {
    if (newStatus.leaderId() != termLeader
        && (newStatus.hasLeader() || newStatus.term() != status.term())) {
      termLeader = newStatus.leaderId();
    }
    status = newStatus;
    if (!hasHadLeader && newStatus.hasLeader()) {
      hasHadLeader = true;
    }
  }

  /** The leader of this member's term, even if it leads no more; 0 if this process knew none. */
  @Override
  public long termLeader() {
    return termLeader;
  }

  /** Whether this member has known a leader since its start. */
  public boolean hasHadLeader() {
    return hasHadLeader;
  }

  /**
   * Sets which reports wake the loop. It notices the others when something else wakes it, at the
   * latest with the next tick. Called before it checks its inputs for the last time and sleeps.
   */
  void wakeFor(boolean persistedReports, boolean appliedReports) {
    persistedWakes = persistedReports;
    appliedWakes = appliedReports;
  }

  /** Whether anything waits that wakes the loop, which has seen the reports up to these. */
  boolean hasWork(long persistedSeen, long appliedSeen) {
    return !open
        || !messages.isEmpty()
        || !proposals.isEmpty()
        || !readers.isEmpty()
        || !changes.isEmpty()
        || !controls.isEmpty()
        || !transfers.isEmpty()
        || !connections.isEmpty()
        || repairs.isRequested()
        || (persistedWakes && persisted.get() != persistedSeen)
        || (appliedWakes && applied.get() != appliedSeen);
  }

  boolean isOpen() {
    return open;
  }

  /** From now on clients are answered "server stopped". */
  void shut() {
    open = false;
    worker.wake();
  }

  /** Answers the reads that came after the last round. */
  void failReaders() {
    var left = new ArrayList<Completion<Long>>();
    readers.drainTo(left, Integer.MAX_VALUE);
    left.forEach(reader -> reader.complete(new Outcome.Failure<>(EtcdError.STOPPED)));
  }

  /** The command with its request id in front: one array, no further copy on the way to the log. */
  private static Bytes payload(long requestId, Command command) {
    Invariant.check(
        command.getRequestId() == 0, "the request ID must be 0, because the replica assigns it");
    int idSize = CodedOutputStream.computeFixed64Size(Command.REQUEST_ID_FIELD_NUMBER, requestId);
    var array = new byte[idSize + command.getSerializedSize()];
    try {
      var output = CodedOutputStream.newInstance(array);
      output.writeFixed64(Command.REQUEST_ID_FIELD_NUMBER, requestId);
      command.writeTo(output);
      output.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to serialize a command", e);
    }
    return Bytes.wrap(array);
  }
}
