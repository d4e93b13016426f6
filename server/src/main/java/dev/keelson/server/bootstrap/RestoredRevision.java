package dev.keelson.server.bootstrap;

import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.server.cluster.ServerIdentity;
import java.util.Optional;

/**
 * The revision from which a member was restored. Its log begins after that index in term 1, in
 * which no leader writes. A leader with its own entries up to that index was therefore restored
 * from an older revision, and the two logs can never match.
 */
public record RestoredRevision(long revision) {
  public static final long RESTORE_TERM = 1;

  /** Empty unless the member was restored and its log still begins at the restored revision. */
  public static Optional<RestoredRevision> of(ServerIdentity self, LogPosition logBase) {
    return ServerIdentity.isRestored(self.clusterId(), self.incarnation())
            && logBase.term() == RESTORE_TERM
        ? Optional.of(new RestoredRevision(logBase.index()))
        : Optional.empty();
  }

  /** Why the member must stop instead of processing the message; empty if it may process it. */
  public Optional<String> conflictWith(Message message) {
    if (!(message instanceof Message.AppendRequest append) || !isOlder(append.previous())) {
      return Optional.empty();
    }
    var previous = append.previous();
    return Optional.of(
        ("this member was restored from revision %d, but the cluster was restored from %s. To keep"
                + " revision %d, stop all members and restore them from one backup with the same"
                + " --revision. To keep the cluster's data, remove this member and add it again"
                + " with its data directory moved aside")
            .formatted(
                revision,
                previous.term() == RESTORE_TERM ? "revision " + previous.index() : "an older one",
                revision));
  }

  private boolean isOlder(LogPosition previous) {
    return previous.index() < revision
        || (previous.index() == revision && previous.term() != RESTORE_TERM);
  }
}
