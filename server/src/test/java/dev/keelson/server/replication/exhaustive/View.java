package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.InMemoryLog;

/**
 * What the {@link Judge} and the {@link Scope} need to know about a member between two events.
 *
 * @param leads the term that it leads now, or 0
 */
record View(
    long id,
    long leads,
    Store store,
    InMemoryLog log,
    InMemoryLog synced,
    History history,
    long spent) {

  /**
   * The condition of the member's store.
   *
   * @param isLost the member is down
   * @param needsRepair the member would take a peer's store now
   * @param isFromPeer the member has started on a peer's store
   */
  record Store(boolean isLost, boolean isStopped, boolean needsRepair, boolean isFromPeer) {}

  static View of(Member member) {
    var store = member.store;
    return new View(
        member.id,
        member.runs() && member.status().isLeader() ? member.status().term() : 0,
        new Store(
            !member.runs(),
            store.isStopped(),
            store.isCorrupt() && !store.isBusy(),
            member.hasStartedOnPeersStore()),
        member.wal.readable(),
        member.wal.synced(),
        member.history,
        member.spent());
  }
}
