package dev.keelson.server.replication.replica;

import dev.keelson.raft.RaftStatus;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says that this member has known no leader for a while, and again now and then as long as it
 * lasts; but not while it has suspended replication, as the others may well have one. Owned by the
 * replica thread.
 */
final class LeaderlessLog {
  private static final Logger log = LoggerFactory.getLogger(LeaderlessLog.class);
  private static final long MILLI = 1_000_000;
  private static final long AGAIN_NANOS = 30_000 * MILLI;

  /** An election that goes well is over by then. */
  private static final int PATIENCE = 3;

  private final long patienceNanos;
  private final BooleanSupplier isSuspended;
  private boolean leaderless;
  private long sinceNanos;
  private long sayNanos;

  LeaderlessLog(long electionNanos, BooleanSupplier isSuspended) {
    this.patienceNanos = PATIENCE * electionNanos;
    this.isSuspended = isSuspended;
  }

  /** Whether this tick has logged it. */
  boolean tick(RaftStatus status, long nowNanos) {
    if (status.hasLeader() || isSuspended.getAsBoolean()) {
      leaderless = false;
      return false;
    }
    if (!leaderless) {
      leaderless = true;
      sinceNanos = nowNanos;
      sayNanos = nowNanos + patienceNanos;
    }
    if (sayNanos - nowNanos > 0) {
      return false;
    }
    sayNanos = nowNanos + AGAIN_NANOS;
    if (!status.configuration().contains(status.id())) {
      // Its configuration is still that of the bootstrap, which says nothing about the majority.
      log.info(
          "no leader has contacted this new member yet member={} ms={}",
          Long.toHexString(status.id()),
          (nowNanos - sinceNanos) / MILLI);
      return true;
    }
    log.warn(
        "no leader member={} term={} ms={}: a majority of the {} voters is down, unreachable, or"
            + " does not know this member",
        Long.toHexString(status.id()),
        status.term(),
        (nowNanos - sinceNanos) / MILLI,
        status.configuration().voters().size());
    return true;
  }
}
