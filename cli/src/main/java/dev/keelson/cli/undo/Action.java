package dev.keelson.cli.undo;

import java.util.Locale;

/** What an undo does with a key. */
enum Action {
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
  /** Skipped because the cluster refuses a request of its size. */
  TOO_LARGE;

  boolean writes() {
    return this == RESTORE || this == OVERWRITE || this == DELETE;
  }

  boolean skips() {
    return !writes() && this != KEEP;
  }

  /** The name in JSON. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
