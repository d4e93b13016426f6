package dev.keelson.server.bootstrap;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.StateClaim;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.StateComparison;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How the comparison of states speaks to the cluster, and to the next start. */
public record DivergenceReporter(Replica replica, DataDirectory directory)
    implements StateComparison.Actions {
  private static final Logger log = LoggerFactory.getLogger(DivergenceReporter.class);

  @Override
  public boolean leads() {
    return replica.status().isLeader();
  }

  /** One that is lost is made up for by the next comparison. */
  @Override
  public void claim(StateClaim claim, boolean asLeader) {
    var command = Command.newBuilder().setStateClaim(claim).build();
    if (asLeader) {
      replica.proposeAsLeader(command, outcome -> {});
    } else {
      replica.propose(command, outcome -> {});
    }
  }

  /** MT24: an alarm without a member stops all writes until an operator has decided. */
  @Override
  public void undecided(long index) {
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(0)
            .setAlarm(AlarmType.CORRUPT);
    var command =
        Command.newBuilder().setCaller(Caller.newBuilder().setMember(true)).setAlarm(alarm).build();
    replica.propose(command, outcome -> {});
  }

  @Override
  public void diverged(String reason) {
    try {
      directory.recordDiverged(reason);
    } catch (IOException e) {
      // It stops all the same; its next start will be found out by the next comparison.
      log.error("failed to record in the data directory that the state has diverged", e);
    }
  }
}
