package dev.keelson.server.health;

import java.util.Locale;

/** What is wrong with a member. A later constant makes it a worse choice for the leader. */
public enum Condition {
  /** Its free disk space is below its reserve. */
  DISK_LOW,
  /** It runs on data that it knows to be corrupt. */
  CORRUPT,
  /** It waits for the cluster to accept it. */
  JOINING,
  /** It has not reached a leader for an election timeout. */
  NO_LEADER,
  /** It has not applied an entry that was committed an election timeout ago. */
  STORE_BEHIND,
  /** It has not stored an entry that was committed an election timeout ago. */
  LOG_BEHIND,
  /** It leads, and entries have waited for two election timeouts without any commit. */
  CANNOT_COMMIT,
  /** One of its recent WAL syncs has taken longer than an election timeout, or has not ended. */
  WAL_STALLED;

  /** As the metrics and the peer protocol spell it. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
