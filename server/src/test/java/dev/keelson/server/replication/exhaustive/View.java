package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.InMemoryLog;
import dev.keelson.raft.RaftStatus;

/** What the {@link Judge} and the {@link Scope} need to know about a member between two events. */
record View(RaftStatus status, InMemoryLog log, InMemoryLog synced, History history, long spent) {

  static View of(Member member) {
    return new View(
        member.status(),
        member.wal.readable(),
        member.wal.synced(),
        member.history,
        member.spent());
  }
}
