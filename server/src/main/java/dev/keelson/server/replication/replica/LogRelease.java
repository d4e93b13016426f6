package dev.keelson.server.replication.replica;

import dev.keelson.raft.PeerProgress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets the log go that neither a crash nor a follower needs. Asked at every tick and not just after
 * a flush: a follower that held the log back falls silent, or catches up, long after the last flush
 * of a store without new writes. Owned by the replica thread.
 */
final class LogRelease {
  private final ReplicaLog log;
  private final LogRetention retention;

  /** Followers that were seen to need a snapshot, and have not caught up with the log since. */
  private final Set<Long> recovering = new HashSet<>();

  private long released;

  LogRelease(ReplicaLog log, LogRetention retention) {
    this.log = log;
    this.retention = retention;
  }

  /**
   * Releases what has become free since the last time.
   *
   * @param flushedIndex the store would survive a crash as of it; 0 if it was not flushed yet
   */
  void release(long flushedIndex, long lastIndex, List<PeerProgress> followers) {
    long entryBytes = log.averageEntryBytes();
    followRecoveries(lastIndex, followers, entryBytes); // also while nothing is flushed
    if (flushedIndex <= released) {
      return;
    }
    long upTo =
        retention.releasable(flushedIndex, lastIndex, followers, recovering::contains, entryBytes);
    if (upTo > released) {
      released = upTo;
      log.release(upTo);
    }
  }

  private void followRecoveries(long lastIndex, List<PeerProgress> followers, long entryBytes) {
    if (!recovering.isEmpty()) {
      recovering.removeIf(id -> followers.stream().noneMatch(follower -> follower.id() == id));
    }
    for (var follower : followers) {
      switch (follower.state()) {
        case SNAPSHOT -> recovering.add(follower.id());
        case REPLICATE -> {
          if (retention.isNear(follower, lastIndex, entryBytes)) {
            recovering.remove(follower.id());
          }
        }
        case PROBE -> {} // it installs what it got, or will be sent another one
      }
    }
  }
}
