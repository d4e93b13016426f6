package dev.keelson.server.replication.replica;

import dev.keelson.api.command.Command;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps what is asked of it, which the test may answer. For one thread. */
public final class RecordingReplica implements Replica {
  /** What any member may propose. */
  public final List<Command> commands = new ArrayList<>();

  /** What only the leader may propose. */
  public final List<Command> leaderCommands = new ArrayList<>();

  /** Proposals that were not answered at once. */
  public final List<Completion<ApplyResult>> waiting = new ArrayList<>();

  public final List<Completion<Long>> readers = new ArrayList<>();

  public boolean isCorrupt;

  private Optional<Outcome<ApplyResult>> answer = Optional.empty();
  private Role role = Role.LEADER;

  /** From now on proposals are answered so, at once. */
  public RecordingReplica answering(Outcome<ApplyResult> outcome) {
    answer = Optional.of(outcome);
    return this;
  }

  public void become(Role next) {
    role = next;
  }

  @Override
  public void propose(Command command, Completion<ApplyResult> completion) {
    commands.add(command);
    answer.ifPresentOrElse(completion::complete, () -> waiting.add(completion));
  }

  @Override
  public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
    leaderCommands.add(command);
    answer.ifPresentOrElse(completion::complete, () -> waiting.add(completion));
  }

  @Override
  public void awaitReadIndex(Completion<Long> completion) {
    readers.add(completion);
  }

  @Override
  public boolean hasCorruptStore() {
    return isCorrupt;
  }

  @Override
  public RaftStatus status() {
    long leader = role == Role.LEADER ? 1 : 2;
    return new RaftStatus(
        1, role, 1, leader, 0, 0, 0, 0, Configuration.ofVoters(Set.of(1L)), false);
  }
}
