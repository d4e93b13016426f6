package dev.keelson.server.replication.replica;

import dev.keelson.raft.RaftStatus;

/** Speaks for the core where a test of another package has none. */
public final class CoreVoice {
  private CoreVoice() {}

  public static void says(ReplicaInbox inbox, RaftStatus status) {
    inbox.publish(status);
  }
}
