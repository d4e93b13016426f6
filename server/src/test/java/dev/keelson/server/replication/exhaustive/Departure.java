package dev.keelson.server.replication.exhaustive;

/** A situation that Raft does not have. A scope must reach it, or it checks nothing about it. */
enum Departure {
  /** A put succeeds although it was forwarded in an earlier term than the one of its entry. */
  PUT_IS_RESENT,
  /** A member refuses a forwarded put, because its leadership is ending or has ended. */
  FORWARD_IS_REFUSED,
  /** A forwarded put fails after the installation of a snapshot, which may contain it. */
  PUT_MAY_BE_IN_SNAPSHOT,
  /** A member applies an entry that its WAL has not synced. */
  APPLIES_AHEAD_OF_WAL,
  /** A start resets the WAL to the last entry of the store. */
  STORE_REPLACES_WAL,
  /** A start resets the WAL to a snapshot that was installed before a power loss. */
  START_FINISHES_INSTALLATION,
  /** A committed membership change is not applied, because the WAL has not synced it. */
  CHANGE_WAITS_FOR_WAL,
  /** A read succeeds in a later term than the one in which it began. */
  READ_OUTLASTS_TERM,
  /** A put waits while the store has yet to apply the first entry of a new leader. */
  PUT_WAITS_FOR_STORE
}
