package dev.keelson.client.matrix;

/** The columns of the fault matrix. */
enum Fault {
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
  INTERRUPT,
  /** All leases are revoked while no callback can run. */
  BLOCKED_CALLBACKS;

  int members() {
    return this == PAUSED_MEMBER || this == ISOLATED_MEMBER || this == ONE_NAME ? 3 : 1;
  }

  boolean isRestore() {
    return this == RESTORE || this == RESTORE_WITH_BUMP;
  }

  /** Whether what was acquired just before the fault must be lost. */
  boolean endsOwnership() {
    return isRestore() || this == OUTAGE || this == DELETED_KEYS || this == BLOCKED_CALLBACKS;
  }
}
