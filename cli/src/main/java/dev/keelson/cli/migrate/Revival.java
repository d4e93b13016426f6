package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import java.time.Duration;

/**
 * Takes up a target that was halted. Leases whose time was over meanwhile are still there, and a
 * new leader gives them their whole time again.
 */
final class Revival {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final int MOST_PAUSES = 80;

  private final Cluster target;
  private final LeaseCare leases;
  private final Timing timing;

  Revival(Cluster target, LeaseCare leases, Timing timing) {
    this.target = target;
    this.leases = leases;
    this.timing = timing;
  }

  void run() throws InterruptedException, MigrationException {
    if (leases.begin()) {
      moveLeader();
      for (int i = 0; leases.begin(); i++) {
        if (i == MOST_PAUSES) {
          throw restart();
        }
        timing.pause(PAUSE);
      }
    }
    leases.renewAll();
    Halt.end(target);
  }

  private void moveLeader() throws InterruptedException, MigrationException {
    var status = Calls.status(target);
    for (Member member : Calls.members(target)) {
      if (member.getID() != status.getLeader() && !member.getIsLearner()) {
        var request = MoveLeaderRequest.newBuilder().setTargetID(member.getID()).build();
        try {
          var _ = Calls.await(target.change(MaintenanceGrpc.getMoveLeaderMethod(), request));
          return;
        } catch (CallFailedException e) {
          throw restart();
        }
      }
    }
    throw restart();
  }

  private static MigrationException restart() {
    return new MigrationException(
        "leases in the new cluster ran out while the migration was paused: restart its"
            + " leader to reset their TTLs, then run the command again before the shortest TTL"
            + " passes");
  }
}
