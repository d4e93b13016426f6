package dev.keelson.cli.undo;

import java.util.Locale;

/** What a plan does with a key. */
enum Action {
  /** The key of an imported file does not exist, and is written. */
  CREATE,
  /** The key was deleted, and is written again. */
  RESTORE,
  /** The key exists with another value or lease, which is replaced. */
  OVERWRITE,
  /** The key did not exist, and is deleted. */
  DELETE,
  /** The key did not exist, but stays. */
  KEEP,
  /** Skipped because of a newer change. */
  CONFLICT,
  /** Skipped because its lease has expired or was revoked. */
  LEASE_ENDED,
  /** Skipped because it belongs to a live lease, whose owner may rely on it. */
  LIVE_LEASE,
  /** Skipped because it has a lease, in the imported file or in the cluster. */
  LEASED,
  /** Skipped because nobody would release this imported key of a lock or election. */
  LOCK,
  /** Skipped because the cluster refuses a request of its size. */
  TOO_LARGE;

  boolean writes() {
    return this == CREATE || this == RESTORE || this == OVERWRITE || this == DELETE;
  }

  boolean skips() {
    return !writes() && this != KEEP;
  }

  /** The name in JSON. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
