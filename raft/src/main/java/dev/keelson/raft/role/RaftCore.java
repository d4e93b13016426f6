package dev.keelson.raft.role;

import dev.keelson.raft.Effect;
import dev.keelson.raft.Input;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.Output;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.RandomSource;
import dev.keelson.raft.RestoredState;
import java.util.List;
import java.util.Objects;

/** One member of the group: passes each input to its handler, then collects the effects. */
public final class RaftCore {
  private final MemberState state;
  private final SnapshotInstallation installation;
  private final RoleTransitions transitions;
  private final MessageDispatch dispatch;
  private long savedCommit;
  private RaftStatus status;

  public RaftCore(RaftConfig config, RestoredState restored, LogReader log, RandomSource random) {
    state = new MemberState(config, restored, log, random);
    installation = new SnapshotInstallation(state);
    transitions = new RoleTransitions(state, installation);
    dispatch = new MessageDispatch(state, transitions, installation);
    savedCommit = restored.hardState().commit();
    status = describe();
  }

  public RaftStatus status() {
    return status;
  }

  /** Empty unless this member leads. */
  public List<PeerProgress> progress() {
    return transitions.role() instanceof Leader leader ? leader.progress() : List.of();
  }

  public Output step(Input input) {
    switch (input) {
      case Input.Tick() -> {
        state.timer.tick();
        transitions.role().tick();
      }
      case Input.Receive(var message) -> dispatch.receive(message);
      case Input.Propose(var proposals) -> transitions.role().propose(proposals);
      case Input.ChangeMembership(var change) -> transitions.role().change(change);
      case Input.Persisted(var sequence) -> {
        state.log.persisted(sequence);
        transitions.role().persisted();
      }
      case Input.Applied(var index) -> applied(index);
      case Input.ReadRequest(var readId) -> transitions.role().read(readId);
      case Input.TransferLeadership(var target) -> transitions.role().transferLeadership(target);
      case Input.StepDown() -> transitions.role().stepDown();
      case Input.PreferSuccessors(var voters) -> transitions.role().preferSuccessors(voters);
      case Input.PrepareToStop() -> transitions.prepareToStop();
      case Input.PeerConnected(var peer) -> transitions.role().peerConnected(peer);
      case Input.PeerUnreachable(var peer) -> transitions.role().peerUnreachable(peer);
      case Input.PeerGone(var peer) -> transitions.role().peerGone(peer);
      case Input.SnapshotShipped(var peer, var index, var delivered) ->
          transitions.role().snapshotShipped(peer, index, delivered);
      case Input.SnapshotInstalled(var snapshot) -> {
        installation.installed(snapshot, transitions.leaderId());
        transitions.configurationChanged();
      }
    }
    return gather(input instanceof Input.Tick);
  }

  /**
   * Not while a snapshot is installed: the state machine may then be ahead of what it was given.
   */
  private void applied(long index) {
    if (!installation.isRunning()) {
      state.apply.applied(index);
    }
  }

  private Output gather(boolean tick) {
    emitAppend(tick);
    if (!installation.isRunning()) {
      var entries = state.apply.take(state.log);
      if (!entries.isEmpty()) {
        state.effects.add(new Effect.Apply(entries));
      }
    }
    var next = describe();
    if (differs(next, status)) {
      status = next;
    }
    return new Output(state.effects.take(), status);
  }

  /**
   * Emits an append if the log, term or vote changed. A new commit index alone is not worth a write
   * of its own: it goes with the next append or, when there is none, with a tick.
   */
  private void emitAppend(boolean tick) {
    var durability = state.log.durability();
    boolean mustSync = durability.isAppendDue();
    long commit = state.log.commit();
    if (!mustSync && !(tick && commit != savedCommit)) {
      return;
    }
    savedCommit = commit;
    long sequence = durability.emitted(state.log.lastIndex(), mustSync);
    state.effects.addFirst(
        new Effect.Append(
            sequence, state.log.takeNew(), state.termAndVote.hardState(commit), mustSync));
  }

  /** A record's own {@code equals} is slow until the JVM has optimized it. */
  private static boolean differs(RaftStatus next, RaftStatus last) {
    return next.lastIndex() != last.lastIndex()
        || next.durableIndex() != last.durableIndex()
        || next.commitIndex() != last.commitIndex()
        || next.appliedIndex() != last.appliedIndex()
        || next.role() != last.role()
        || next.term() != last.term()
        || next.leaderId() != last.leaderId()
        || next.readyToStop() != last.readyToStop()
        || !Objects.equals(next.configuration(), last.configuration());
  }

  private RaftStatus describe() {
    return new RaftStatus(
        state.id(),
        transitions.role().role(),
        state.term(),
        transitions.leaderId(),
        state.log.commit(),
        state.apply.appliedIndex(),
        state.log.lastIndex(),
        state.log.durableIndex(),
        state.membership.current(),
        state.stopping && !transitions.role().isTransferring());
  }
}
