package dev.keelson.simulation;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/**
 * What a guest may read, as far as clients can know it. Each grant is for a new key, so that a late
 * request about an earlier grant cannot affect a later one.
 */
final class Rights {
  private long begun;
  private long granted;
  private long revoking;
  private long revoked;

  /** Grants that an unanswered call may still repeat. */
  private final Set<Long> mayReturn = new HashSet<>();

  private long openings;
  private boolean open;
  private boolean inDoubt;

  /** Authentication is off, or may soon be: every user may read everything. */
  void opens() {
    openings++;
    open = true;
  }

  /** Authentication is certainly on again. */
  void closes() {
    open = false;
  }

  /** Authentication may be disabled at any time: a request for it has no answer yet. */
  void openAtAnyTime() {
    inDoubt = true;
  }

  /**
   * The number of the current period in which permissions are enforced; 0 if they may not be now.
   */
  long period() {
    return open || inDoubt ? 0 : 1 + openings;
  }

  /** The key of the n-th grant. */
  static String key(long number) {
    return String.format(Locale.ROOT, "g%06d", number);
  }

  /** The latest grant that was requested, whatever became of it. */
  long latest() {
    return begun;
  }

  void beginsGrant(long number) {
    begun = number;
  }

  void granted(long number) {
    granted = number;
  }

  /** The grant may take effect again at any time: a request for it has no answer yet. */
  void mayReturn(long number) {
    mayReturn.add(number);
  }

  void beginsRevoke(long number) {
    revoking = number;
  }

  void revoked(long number) {
    revoked = number;
  }

  /** Whether this grant was never requested. */
  boolean isUnknown(long number) {
    return number > begun;
  }

  /** Whether the grant is certainly revoked. */
  boolean isGone(long number) {
    return number <= revoked && !mayReturn.contains(number);
  }

  /** Whether the grant is certainly in force, with no request to revoke it. */
  boolean isGiven(long number) {
    return number <= granted && number > revoking;
  }
}
