package dev.keelson.server.replication.replica;

/** Ships snapshots to members that are too far behind the log. Does not block. */
public interface SnapshotShipper {
  /**
   * Answered with {@link ReplicaInbox#snapshotShipped}, unless this member no longer leads by then.
   *
   * @param term the one that this member leads
   */
  void ship(long peer, long atLeastIndex, long term);
}
