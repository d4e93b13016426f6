package dev.keelson.server.replication;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.replication.replica.ReplicaInbox;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first thing that a member does when it is closed: it will not lead any more, and if it leads,
 * it lets another one lead (RF3). Requests that come meanwhile wait for that one.
 */
public record ShutdownLeaderTransfer(ReplicaInbox replica, long patienceNanos, Clock clock)
    implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ShutdownLeaderTransfer.class);
  private static final long LOOK_NANOS = 1_000_000;

  /** Waits until another leader is known, but no longer than an election takes. */
  @Override
  public void close() {
    var status = replica.status();
    if (!replica.prepareToStop()
        || !status.isLeader()
        || status.configuration().voters().size() < 2) {
      return;
    }
    long deadline = clock.nanoTime() + patienceNanos;
    while (!isOver() && deadline - clock.nanoTime() > 0) {
      LockSupport.parkNanos(this, LOOK_NANOS);
    }
    var after = replica.status();
    if (!after.isLeader() && after.hasLeader()) {
      log.info("transferred leadership to={}", Long.toHexString(after.leaderId()));
    } else if (after.isLeader() && after.readyToStop()) {
      log.warn(
          "skipped leadership transfer: no other voter is reachable and staying in the"
              + " cluster");
    } else {
      log.warn("leadership transfer timed out: the other members will elect a leader");
    }
  }

  private boolean isOver() {
    var status = replica.status();
    return status.isLeader() ? status.readyToStop() : status.hasLeader();
  }
}
