package dev.keelson.server.replication;

import dev.keelson.api.command.Command;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.journal.ClusterClock;
import dev.keelson.server.state.journal.CommandWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Adds the time for the journal to each command that can create a revision. Thread-safe. */
public final class TimestampingReplica implements Replica {
  private final Replica replica;
  private final ClusterClock clock;

  /** Wraps a member's replica, and compares the member's clock with those of its peers. */
  public TimestampingReplica(
      Replica replica,
      LongSupplier epochMillis,
      Supplier<MemberTable> members,
      MemberTransport transport) {
    this.replica = replica;
    transport.reportTime(epochMillis);
    this.clock =
        new ClusterClock(
            epochMillis,
            () ->
                members.get().members().stream()
                    .filter(member -> member.id() != replica.status().id())
                    .map(member -> transport.epochMillisOf(member.id()))
                    .toList());
  }

  /** The time that most members agree on. */
  public long epochSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(clock.now().millis());
  }

  @Override
  public void propose(Command command, Completion<ApplyResult> completion) {
    replica.propose(stamped(command), completion);
  }

  @Override
  public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
    replica.proposeAsLeader(stamped(command), completion);
  }

  private Command stamped(Command command) {
    if (!CommandWriter.canWrite(command)) {
      return command;
    }
    var now = clock.now();
    return command.toBuilder()
        .setTimeMillis(now.millis())
        .setTimeUnconfirmed(!now.confirmed())
        .build();
  }

  @Override
  public void awaitReadIndex(Completion<Long> completion) {
    replica.awaitReadIndex(completion);
  }

  @Override
  public RaftStatus status() {
    return replica.status();
  }

  @Override
  public boolean isShedding() {
    return replica.isShedding();
  }

  @Override
  public boolean isCutOff() {
    return replica.isCutOff();
  }

  @Override
  public boolean hasCorruptStore() {
    return replica.hasCorruptStore();
  }

  @Override
  public void servesSerializableRead() {
    replica.servesSerializableRead();
  }
}
