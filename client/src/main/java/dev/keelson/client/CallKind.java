package dev.keelson.client;

/** What a call may change, which decides whether it can be repeated. */
enum CallKind {
  /**
   * Changes nothing, and needs the cluster's latest state: asks only members that have a leader.
   */
  LINEARIZABLE_READ,
  /** The same for the check of the connection, which observers do not see. */
  PROBE,
  /** Changes nothing, and any member may answer from its own state. */
  LOCAL_READ,
  /** A change that has the same effect when it is made twice. */
  REPEATABLE_WRITE,
  /** A change that must be sent at most once. */
  WRITE;

  boolean isRead() {
    return this == LINEARIZABLE_READ || this == PROBE || this == LOCAL_READ;
  }

  boolean asksForLeader() {
    return this == LINEARIZABLE_READ || this == PROBE;
  }

  boolean isRepeatable() {
    return this != WRITE;
  }
}
