package dev.keelson.client.matrix;

/** The columns of the fault matrix. */
public enum Fault {
  PAUSED_MEMBER,
  ISOLATED_MEMBER,
  /** The member that a load balancer has chosen is paused. */
  ONE_NAME,
  /** Longer than the leases. */
  OUTAGE,
  /** The restored store passes its former revision before the service reconnects. */
  RESTORE,
  RESTORE_WITH_BUMP,
  COMPACTION,
  /** All keys that have a lease are deleted. */
  DELETED_KEYS,
  /** All keys are deleted, as by a mistyped prefix. */
  EMPTIED_STORE,
  /** All keys are deleted, and that is undone. Only the keys of locks stay deleted. */
  UNDO,
  /** For a while, no prefix accepts another key. */
  FULL_QUOTA,
  /** For a while, a quota blocks the service. */
  CLIENT_BLOCK,
  /** For a while, the service has no permissions. */
  LOST_PERMISSION,
  INTERRUPT,
  /** All leases are revoked while no callback can run. */
  BLOCKED_CALLBACKS;

  int members() {
    return this == PAUSED_MEMBER || this == ISOLATED_MEMBER || this == ONE_NAME ? 3 : 1;
  }

  public boolean isRestore() {
    return this == RESTORE || this == RESTORE_WITH_BUMP;
  }

  public boolean refusesCalls() {
    return this == FULL_QUOTA || this == CLIENT_BLOCK || this == LOST_PERMISSION;
  }

  public boolean deletesKeys() {
    return this == DELETED_KEYS || this == EMPTIED_STORE;
  }

  /** Whether what was acquired just before the fault must be lost. */
  public boolean endsOwnership() {
    return isRestore()
        || this == OUTAGE
        || this == UNDO
        || deletesKeys()
        || this == BLOCKED_CALLBACKS;
  }
}
