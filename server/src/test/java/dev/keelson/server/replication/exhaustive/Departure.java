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
  PUT_WAITS_FOR_STORE,
  /** A member that applies nothing grants a vote. */
  VOTES_WITHOUT_STORE,
  /** A member that applies nothing acknowledges an entry that its store lacks. */
  ACKNOWLEDGES_WITHOUT_STORE,
  /** A member that applies nothing is elected, and no other running one has a committed entry. */
  LEADS_WITH_LONGEST_LOG,
  /** A member has started on a peer's store, and no other running one has a committed entry. */
  STARTS_WITH_LONGEST_LOG,
  /** A read succeeds that began on a stopped store which lacked an entry. */
  READ_WAITS_FOR_REPAIR,
  /** A put has an unknown result, because a peer's store contains it. */
  PUT_IS_IN_REPLACEMENT,
  /** A peer's store is brought up to the member's own with entries of the WAL. */
  REPLACEMENT_IS_BEHIND,
  /** A peer's store replaces one that had applied less. */
  REPLACEMENT_IS_AHEAD,
  /** The peer's store even contains entries that the core has yet to pass on. */
  REPLACEMENT_IS_AHEAD_OF_CORE,
  /** A peer's store is not installed yet, because the WAL has not reached it. */
  REPLACEMENT_WAITS_FOR_WAL,
  /** A peer's store is not installed, because the WAL begins after it. */
  REPLACEMENT_IS_REJECTED,
  /** A leader's snapshot replaces a stopped store. */
  SNAPSHOT_REPAIRS_STORE,
  /** A member starts on a peer's store, and keeps the later entries of its WAL. */
  START_KEEPS_LONGER_WAL,
  /** A member starts on a peer's store whose last entry its WAL lacks. */
  START_ADOPTS_LATER_STORE,
  /** A member stays down, because its WAL begins after the peer's store. */
  START_REJECTS_STORE,
  /** The power fails after the decision to install a peer's store, and before the switch. */
  POWER_FAILS_BEFORE_SWITCH,
  /** The power fails after the switch to a peer's store, and before anything else is done. */
  POWER_FAILS_AFTER_SWITCH
}
