package dev.keelson.simulation;

import dev.keelson.api.command.Command;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;

/** A correct replica that gets other requests than the services made; subclasses alter them. */
class AlteredReplica implements Replica {
  final Replica sound;

  AlteredReplica(Replica sound) {
    this.sound = sound;
  }

  @Override
  public void propose(Command command, Completion<ApplyResult> completion) {
    sound.propose(command, completion);
  }

  @Override
  public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
    sound.proposeAsLeader(command, completion);
  }

  @Override
  public void awaitReadIndex(Completion<Long> completion) {
    sound.awaitReadIndex(completion);
  }

  @Override
  public RaftStatus status() {
    return sound.status();
  }
}
