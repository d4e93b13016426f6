package dev.keelson.raft.exhaustive;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Consensus;
import dev.keelson.raft.Effect;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.InMemoryLog;
import dev.keelson.raft.Input;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.Output;
import dev.keelson.raft.Proposal;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.Role;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.raft.ScriptedRandom;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.search.Broken;
import dev.keelson.raft.search.Exploration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A member from its start to a power failure: the core with a log, and a state machine that applies
 * at once.
 *
 * <p>A candidate always wins its pre-vote, and voters forget their leader at once. Both only
 * protect a working leader, and safety must not depend on them. So the clock has no influence on
 * what can happen.
 */
final class Life {
  private static final int ELECTION_TICKS = 2;

  private final long id;
  private final Consensus.Factory cores;
  private final InMemoryLog disk;
  private HardState hardState;
  private final Chronicle chronicle;

  private final InMemoryLog log;
  private final Consensus core;
  private final ArrayDeque<Effect.Append> writing = new ArrayDeque<>();
  private final List<Message> held = new ArrayList<>();
  private final ArrayDeque<Input> answers = new ArrayDeque<>();

  Life(long id, Consensus.Factory cores) {
    this(id, cores, new InMemoryLog(), HardState.INITIAL, new Chronicle());
  }

  private Life(
      long id,
      Consensus.Factory cores,
      InMemoryLog disk,
      HardState hardState,
      Chronicle chronicle) {
    this.id = id;
    this.cores = cores;
    this.disk = disk;
    this.hardState = hardState;
    this.chronicle = chronicle;
    this.log = disk.copy();
    var birth =
        new SnapshotDescriptor(LogPosition.ZERO, ScriptedMember.votersTo(Exploration.MEMBERS));
    this.core =
        cores.restore(
            RaftConfig.defaults(id, ELECTION_TICKS, 1),
            new RestoredState(hardState, birth, 0),
            log,
            new ScriptedRandom(Integer.MAX_VALUE));
  }

  RaftStatus status() {
    return core.status();
  }

  Consensus core() {
    return core;
  }

  InMemoryLog log() {
    return log;
  }

  HardState hardState() {
    return hardState;
  }

  Chronicle chronicle() {
    return chronicle;
  }

  /** The member after the event; after a power failure it is a restarted one. */
  Life after(Event event) {
    return switch (event) {
      case Event.Restarts() -> restarted();
      case Event.IsCutOff(var during) -> {
        begin(during);
        yield restarted();
      }
      case Event.Arrives _, Event.HearsNothing _, Event.IsAsked _ -> {
        begin(event);
        write();
        yield this;
      }
    };
  }

  private Life restarted() {
    chronicle.restarts();
    return new Life(id, cores, disk, hardState, chronicle);
  }

  private void begin(Event event) {
    switch (event) {
      case Event.Arrives(var message) -> receive(message);
      case Event.HearsNothing() -> stand();
      case Event.IsAsked() -> {
        chronicle.isAsked();
        var command = Bytes.wrap(new byte[] {(byte) id, (byte) chronicle.commands()});
        step(new Input.Propose(List.of(new Proposal(chronicle.commands(), true, command))));
      }
      case Event.Restarts _, Event.IsCutOff _ ->
          throw new IllegalArgumentException("no life outlasts " + event);
    }
  }

  private void receive(Message message) {
    step(new Input.Receive(message));
    if (message instanceof Message.AppendRequest && message.term() == core.status().term()) {
      for (int i = 0; i < ELECTION_TICKS; i++) {
        step(new Input.Tick());
      }
    }
  }

  private void stand() {
    chronicle.stands();
    int patience = 10 * ELECTION_TICKS;
    for (int i = 0; i < patience && core.status().role() != Role.PRE_CANDIDATE; i++) {
      core.step(new Input.Tick()); // messages of the leader are lost meanwhile
    }
    long next = core.status().term() + 1;
    step(
        new Input.Receive(
            new Message.VoteResponse(id % Exploration.MEMBERS + 1, id, next, true, true)));
  }

  private void write() {
    while (!writing.isEmpty()) {
      var append = writing.removeFirst();
      disk.append(append.entries());
      hardState = append.hardState();
      step(new Input.Persisted(append.sequence()));
    }
    held.forEach(this::send);
    held.clear();
  }

  private void step(Input input) {
    perform(core.step(input));
    while (!answers.isEmpty()) {
      perform(core.step(answers.removeFirst()));
    }
  }

  private void perform(Output output) {
    for (var effect : output.effects()) {
      switch (effect) {
        case Effect.Append append -> {
          log.append(append.entries());
          writing.addLast(append);
        }
        case Effect.Send(var message) -> send(message);
        case Effect.SendAfterDurable(var message, _) -> held.add(message);
        case Effect.Apply(var entries) -> {
          noteCommitted(output.status());
          entries.forEach(this::apply);
          answers.add(new Input.Applied(entries.getLast().index()));
        }
        case Effect.ServeRead _,
            Effect.FailRead _,
            Effect.RejectProposals _,
            Effect.ShipSnapshot _,
            Effect.InstallSnapshot _ -> {}
      }
    }
    noteCommitted(output.status());
    if (output.status().isLeader()) {
      chronicle.leads(output.status().term());
    }
  }

  private void send(Message message) {
    if (!isPreVote(message)) {
      chronicle.sends(message);
    }
  }

  private static boolean isPreVote(Message message) {
    return switch (message) {
      case Message.VoteRequest request -> request.preVote();
      case Message.VoteResponse response -> response.preVote();
      default -> false;
    };
  }

  private void noteCommitted(RaftStatus status) {
    var known = chronicle.committed();
    for (long index = 1; index <= status.commitIndex(); index++) {
      var entry = log.at(index);
      if (index > known.size()) {
        chronicle.commits(entry, status.term());
      } else {
        var before = known.get((int) index - 1).entry();
        Broken.unless(before.equals(entry), "I9: %d replaces committed %s", id, before.position());
      }
    }
  }

  private void apply(Entry entry) {
    var committed = chronicle.committed();
    Broken.unless(
        entry.index() <= committed.size()
            && committed.get((int) entry.index() - 1).entry().equals(entry),
        "I14: %d applies %s, which is not committed",
        id,
        entry.position());
  }
}
