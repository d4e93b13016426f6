package dev.keelson.server.replication.replica;

import dev.keelson.api.peer.Ping;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.InMemoryLog;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftNode;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.raft.ScriptedRandom;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.replication.transport.RecordingTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The loop of member 1, mostly of three, whose clock, disk and network do only what the test says.
 * Ticks are 100 ms, elections 1 s; everything that is written is durable, and applied, at once.
 */
final class ScriptedReplica {
  static final long TICK_NANOS = 100_000_000;
  static final long ELECTION_NANOS = 1_000_000_000;

  private final RecordingTransport transport = new RecordingTransport();
  final List<Message> sent = transport.sent;
  final List<SnapshotDescriptor> installing = new ArrayList<>();
  int declined;
  boolean watched = true;
  boolean syncsAtOnce = true;
  private long lastAppend;
  final PendingProposals pending = new PendingProposals(100, () -> 0);
  final ReplicaInbox inbox;
  final ReplicaLoop loop;
  final ManualWorker worker = new ManualWorker();
  private final ManualClock clock = new ManualClock(1_000);
  private long diskBusyNanos;
  private boolean applies = true;
  private boolean steps;

  ScriptedReplica() {
    this(3);
  }

  ScriptedReplica(int voters) {
    for (long peer = 2; peer <= voters; peer++) {
      transport.reports.put(peer, Ping.newBuilder().setCondition(Ping.Condition.WELL).build());
    }
    var log = new InMemoryLog();
    var base = new SnapshotDescriptor(LogPosition.ZERO, ScriptedMember.votersTo(voters));
    var node =
        RaftNode.restore(
            RaftConfig.defaults(1, 10, 1),
            new RestoredState(HardState.INITIAL, base, 0),
            log,
            new ScriptedRandom(0));
    var limits = ReplicaLimits.of(100, 1_000);
    var gate = new DurabilityGate(transport);
    inbox =
        new ReplicaInbox(
            worker, node.status(), limits, pending, gate, new MemberHealth(), clock, 1);
    loop =
        new ReplicaLoop(
            node,
            inbox,
            new TestLog(log, inbox::persisted),
            new TestStateMachine(),
            (peer, atLeast, term) -> {},
            transport,
            LogRetention.on(1 << 20, 5_000, 1 << 20),
            (thread, cause) -> {
              throw new AssertionError(thread, cause);
            });
    loop.start();
  }

  RaftStatus status() {
    return inbox.status();
  }

  void receive(Message message) {
    inbox.onMessage(message);
  }

  /** One round, after so much time. Returns the time after which the loop wants the next. */
  long round(long afterNanos) {
    clock.advance(afterNanos);
    return worker.run();
  }

  void finishSync() {
    inbox.persisted(lastAppend);
  }

  /** Rounds as they come when nothing disturbs them. */
  void ticks(int count) {
    for (int i = 0; i < count; i++) {
      round(TICK_NANOS);
    }
  }

  void applierHangs() {
    steps = false;
    applies = false;
  }

  /** From now on no entry is completed, but the state machine reports progress. */
  void applierWorksOnOneCommand() {
    applies = false;
    steps = true;
  }

  void diskIsBusyFor(long nanos) {
    diskBusyNanos = nanos;
  }

  /** Elected in term 1 by the vote of member 2, and its first entry is committed. */
  ScriptedReplica leading() {
    while (status().term() == 0) {
      ticks(1);
      receive(new Message.VoteResponse(2, 1, 1, true, true));
      round(0);
    }
    receive(new Message.VoteResponse(2, 1, 1, false, true));
    round(0);
    round(0);
    receive(new Message.AppendAccepted(2, 1, 1, 1));
    round(0);
    round(0);
    if (!status().isLeader() || status().commitIndex() != 1) {
      throw new AssertionError("not in office: " + status());
    }
    sent.clear();
    return this;
  }

  /** Follows member 2, in term 1. */
  ScriptedReplica following() {
    receive(new Message.Heartbeat(2, 1, 1, 0, 0));
    round(0);
    sent.clear();
    return this;
  }

  <M extends Message> List<M> sent(Class<M> kind) {
    return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private final class TestLog implements ReplicaLog {
    private final InMemoryLog log;
    private final LongConsumer durable;

    TestLog(InMemoryLog log, LongConsumer durable) {
      this.log = log;
      this.durable = durable;
    }

    @Override
    public void append(long sequence, List<Entry> entries, HardState hardState, boolean mustSync) {
      log.append(entries);
      lastAppend = sequence;
      if (syncsAtOnce) {
        durable.accept(sequence);
      }
    }

    @Override
    public void resetTo(LogPosition position) {
      log.resetTo(position);
    }

    @Override
    public void release(long upToIndex) {}

    @Override
    public void discard(long upToIndex) {}

    @Override
    public void roll() {}

    @Override
    public LogReader entries() {
      return log;
    }

    @Override
    public long busyNanos() {
      return diskBusyNanos;
    }

    @Override
    public long averageEntryBytes() {
      return 100;
    }
  }

  private final class TestStateMachine implements StateMachine {
    @Override
    public void apply(List<Entry> committed) {
      if (applies) {
        inbox.applied(committed.getLast().index());
      }
    }

    @Override
    public void install(SnapshotDescriptor snapshot) {
      installing.add(snapshot);
    }

    @Override
    public long steps() {
      return steps ? clock.nanoTime() : 0;
    }

    @Override
    public boolean isWatched() {
      return watched;
    }

    @Override
    public void replace(StoreReplacement replacement, List<Entry> entries) {
      var _ = replacement.install(entries, _ -> {});
    }

    @Override
    public void decline() {
      declined++;
    }
  }
}
