package dev.keelson.simulation;

import dev.keelson.api.command.Command;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.api.service.AuthDependencies;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;

/** A correct replica that gets other requests than the services made; subclasses alter them. */
class AlteredReplica implements Replica {
  final Replica sound;

  AlteredReplica(Replica sound) {
    this.sound = sound;
  }

  /** The dependencies of a member's services, with this replica. */
  final ServiceDependencies in(ServiceDependencies member, AuthDependencies auth) {
    return new ServiceDependencies(
        member.identity(),
        this,
        member.views(),
        member.revision(),
        member.members(),
        member.compaction(),
        member.store(),
        member.leadership(),
        member.quota(),
        member.alarms(),
        member.version(),
        member.quotas(),
        member.joined(),
        member.failure(),
        member.reconfiguration(),
        member.watch(),
        member.clock(),
        member.monitoring(),
        member.leases(),
        auth);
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
