package dev.keelson.server.replication.replica;

import dev.keelson.raft.Message;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides whether the notice of a commit may wait for the leader's next message to a follower (ADR
 * 24). It may if the follower has allowed it, and writes follow each other so closely that the next
 * one is likely to carry the notice. Owned by the replica thread.
 */
final class CommitNotices {
  /** The longest that a notice waits. */
  static final long MAX_DELAY_NANOS = 20_000_000;

  private final Set<Long> allowedBy = new HashSet<>();
  private long commitIndex = -1;
  private long commitNanos;
  private boolean frequent;

  /** Any request of a follower means that one of its clients waits. */
  void received(Message message) {
    if (message instanceof Message.AppendAccepted accepted && accepted.commitMayWait()) {
      allowedBy.add(message.from());
    } else if (!allowedBy.isEmpty() && !(message instanceof Message.HeartbeatResponse)) {
      allowedBy.remove(message.from());
    }
  }

  /** Called at the end of each round. */
  void committed(long index, long roundNanos) {
    if (index != commitIndex) {
      frequent = commitIndex >= 0 && roundNanos - commitNanos < MAX_DELAY_NANOS;
      commitIndex = index;
      commitNanos = roundNanos;
    }
  }

  boolean mayWait(Message.AppendRequest append) {
    return frequent && append.entries().isEmpty() && allowedBy.contains(append.to());
  }
}
