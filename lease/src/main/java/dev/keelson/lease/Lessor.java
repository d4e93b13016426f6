package dev.keelson.lease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the deadlines of all leases. Every member's lessor follows the log ({@link #put}, {@link
 * #remove}). Only the lessor of a leader that has applied all earlier terms is primary: it knows
 * deadlines, renews leases and decides expiries (L5). Deadlines are in memory alone: a new primary
 * starts them again, rather too late than too early (L13).
 *
 * <p>Times are those of one monotonic clock that began near 0. Confined to one thread.
 */
public final class Lessor {
  private static final long SECOND = 1_000_000_000;

  /** From this many leases on, a new leader spreads the expiries over time (L13). */
  private static final int SPREAD_FROM = 1_000;

  private static final long SPREAD_NANOS = SECOND / 750;

  /** Leases examined in one {@link #decide}. Most were renewed meanwhile and only move back. */
  private static final int MAX_LOOKS = 20_000;

  private static final int MAX_CHECKPOINTS = 1_000;
  private static final long CHECKPOINT_SPREAD_NANOS = SECOND / 2_000;

  private final LessorConfig config;
  private final Map<Long, Lease> leases = new HashMap<>();
  private final ExpiryQueue queue = new ExpiryQueue();
  private boolean primary;
  private boolean held;

  public Lessor(LessorConfig config) {
    this.config = config;
  }

  // ---- Replicated state -------------------------------------------------------------------------

  /**
   * A lease was granted, or its record has changed.
   *
   * @param remainingSeconds of its last checkpoint; 0 for none
   */
  public void put(long id, long ttlSeconds, long remainingSeconds, long epoch, long nowNanos) {
    var known = leases.get(id);
    var lease = known == null ? new Lease(id) : known;
    lease.ttlSeconds = ttlSeconds;
    lease.remainingSeconds = remainingSeconds;
    lease.epoch = epoch;
    lease.checkpointing = false;
    if (known == null) {
      leases.put(id, lease);
      lease.deadlineNanos = after(nowNanos, leftSeconds(lease));
    }
    if (primary && !lease.expiring) {
      scheduleCheckpoint(lease, nowNanos);
      queue.queue(lease, lease.dueNanos());
    }
  }

  /** A lease was revoked. */
  public void remove(long id) {
    var lease = leases.remove(id);
    if (lease != null) {
      queue.remove(lease);
    }
  }

  /** Removes all leases: those of a snapshot follow. */
  public void clear() {
    demote();
    leases.clear();
  }

  public int size() {
    return leases.size();
  }

  public boolean contains(long id) {
    return leases.containsKey(id);
  }

  // ---- Leadership -------------------------------------------------------------------------------

  public boolean isPrimary() {
    return primary;
  }

  /**
   * Starts all deadlines again, on a new leader that has applied all earlier terms. Decisions of
   * those terms have had their effect by now, or never will (L13).
   */
  public void promote(long nowNanos) {
    primary = true;
    for (var lease : leases.values()) {
      lease.expiring = false;
      lease.checkpointing = false;
      lease.deadlineNanos = nowNanos; // a deadline from an earlier leadership is worthless
    }
    beginAnew(nowNanos);
  }

  /**
   * Starts the deadlines again as {@link #promote} does, but within a term, after a pause in which
   * no renewal could arrive (TM-pause). Earlier decisions stand, since they may still take effect.
   * A later deadline stands, too: it is that of a renewal whose checkpoint is not cleared in the
   * log yet.
   */
  public void resume(long nowNanos) {
    if (primary) {
      beginAnew(nowNanos);
    }
  }

  /** While leases are held, none expires. Afterwards, each has at least its whole TTL. */
  public void hold(boolean hold, long nowNanos) {
    if (hold == held) {
      return;
    }
    held = hold;
    if (primary) {
      for (var lease : leases.values()) {
        lease.expiring = false;
        lease.deadlineNanos = Math.max(lease.deadlineNanos, after(nowNanos, lease.ttlSeconds));
      }
      beginAnew(nowNanos);
    }
  }

  /** Moves the deadlines between now and a later time to that time. Expired leases stay expired. */
  public void postpone(long nowNanos, long untilNanos) {
    var due = new ArrayList<Lease>();
    while (primary && queue.hasDue(untilNanos)) {
      due.add(queue.first());
      queue.remove(queue.first());
    }
    for (var lease : due) {
      if (lease.expiring || lease.deadlineNanos <= nowNanos) {
        queue.queue(lease, lease.queuedNanos);
      } else {
        lease.deadlineNanos = Math.max(lease.deadlineNanos, untilNanos);
        queue.queue(lease, lease.dueNanos());
      }
    }
  }

  private void beginAnew(long nowNanos) {
    var order = new ArrayList<Lease>(leases.values());
    for (var lease : order) {
      if (!lease.expiring) { // else its time is over, whatever becomes of the decision
        long anew = plus(after(nowNanos, leftSeconds(lease)), config.extensionNanos());
        lease.deadlineNanos = Math.max(lease.deadlineNanos, anew);
      }
    }
    // Ties are broken by id: the order must not depend on the hash map's.
    order.sort(Comparator.comparingLong(Lease::deadlineNanos).thenComparingLong(Lease::id));
    if (order.size() >= SPREAD_FROM) {
      spread(order);
    }
    for (int i = 0; i < order.size(); i++) {
      var lease = order.get(i);
      scheduleCheckpoint(lease, nowNanos);
      lease.checkpointNanos = plus(lease.checkpointNanos, i * CHECKPOINT_SPREAD_NANOS);
      lease.queuedNanos = lease.expiring ? nowNanos : lease.dueNanos();
    }
    order.sort(Comparator.comparingLong(lease -> lease.queuedNanos));
    queue.refill(order);
  }

  private static void spread(List<Lease> byDeadline) {
    long earliest = 0;
    for (var lease : byDeadline) {
      lease.deadlineNanos = Math.max(lease.deadlineNanos, earliest);
      earliest = plus(lease.deadlineNanos, SPREAD_NANOS);
    }
  }

  /** Forgets all deadlines: this member does not lead any more. */
  public void demote() {
    primary = false;
    queue.clear();
  }

  // ---- On the leader ----------------------------------------------------------------------------

  /**
   * Renews a lease for its whole TTL. The caller has confirmed leadership since the request came.
   */
  public Renewal renew(long id, long nowNanos) {
    if (!primary) {
      return new Renewal.NotPrimary();
    }
    var lease = leases.get(id);
    if (lease == null) {
      return new Renewal.NotFound();
    }
    if (!held && (lease.expiring || lease.deadlineNanos <= nowNanos)) {
      return new Renewal.Ending();
    }
    // Never earlier than before: a new leader may have extended the deadline.
    lease.deadlineNanos = Math.max(lease.deadlineNanos, after(nowNanos, lease.ttlSeconds));
    scheduleCheckpoint(lease, nowNanos);
    boolean recorded = lease.remainingSeconds != 0 || lease.checkpointing;
    return new Renewal.Renewed(lease.ttlSeconds, recorded);
  }

  public Remaining timeToLive(long id, long nowNanos) {
    if (!primary) {
      return new Remaining.NotPrimary();
    }
    var lease = leases.get(id);
    if (lease == null) {
      return new Remaining.NotFound();
    }
    long nanos = Math.max(0, lease.deadlineNanos - nowNanos);
    return new Remaining.Living(held ? lease.ttlSeconds : nanos / SECOND, lease.ttlSeconds);
  }

  /**
   * Decides what is due. Each expiry is returned once, and again only after the retry time or
   * {@link #reconsider}.
   *
   * @param maxExpiries the most expiries to return; the others stay due
   */
  public Decisions decide(long nowNanos, int maxExpiries) {
    var expiries = new ArrayList<Decisions.Expiry>();
    var checkpoints = new ArrayList<Decisions.Checkpoint>();
    for (int looks = 0; !held && looks < MAX_LOOKS && queue.hasDue(nowNanos); looks++) {
      var lease = queue.first();
      if (lease.expiring || lease.deadlineNanos <= nowNanos) {
        if (expiries.size() >= maxExpiries) {
          break;
        }
        lease.expiring = true;
        expiries.add(new Decisions.Expiry(lease.id, lease.epoch));
        queue.queue(lease, plus(nowNanos, config.retryNanos()));
      } else if (lease.checkpointNanos <= nowNanos) {
        if (checkpoints.size() < MAX_CHECKPOINTS) {
          checkpoint(lease, nowNanos, checkpoints);
        } else {
          lease.checkpointNanos = plus(nowNanos, SECOND); // expiries go first
        }
        queue.queue(lease, lease.dueNanos());
      } else {
        queue.queue(lease, lease.dueNanos()); // it was renewed since it was queued
      }
    }
    return new Decisions(expiries, checkpoints);
  }

  private void checkpoint(Lease lease, long nowNanos, List<Decisions.Checkpoint> checkpoints) {
    long seconds = ceilSeconds(lease.deadlineNanos - nowNanos);
    scheduleCheckpoint(lease, nowNanos);
    if (seconds < leftSeconds(lease)) {
      lease.checkpointing = true;
      checkpoints.add(new Decisions.Checkpoint(lease.id, lease.epoch, seconds));
    }
  }

  /** An expiry had no effect on the lease: decides about it again. */
  public void reconsider(long id, long nowNanos) {
    var lease = leases.get(id);
    if (primary && lease != null && lease.expiring) {
      queue.queue(lease, nowNanos);
    }
  }

  /**
   * The time at which {@link #decide} next has something to do; {@link Lease#NEVER} if none is
   * known.
   */
  public long nextDueNanos() {
    return primary && !held && queue.size() > 0 ? queue.first().queuedNanos : Lease.NEVER;
  }

  /** The ids of all leases: on a primary by remaining time, elsewhere by id (L11). */
  public List<Long> ids() {
    var order = Comparator.comparingLong(Lease::id);
    if (primary) {
      order = Comparator.comparingLong(Lease::deadlineNanos).thenComparing(order);
    }
    return leases.values().stream().sorted(order).map(Lease::id).toList();
  }

  private void scheduleCheckpoint(Lease lease, long nowNanos) {
    boolean isLong = lease.deadlineNanos - nowNanos > config.checkpointNanos();
    lease.checkpointNanos = isLong ? plus(nowNanos, config.checkpointNanos()) : Lease.NEVER;
  }

  private static long leftSeconds(Lease lease) {
    return lease.remainingSeconds > 0 ? lease.remainingSeconds : lease.ttlSeconds;
  }

  private static long after(long nowNanos, long seconds) {
    long nanos = seconds > Long.MAX_VALUE / SECOND ? Long.MAX_VALUE : seconds * SECOND;
    return plus(nowNanos, nanos);
  }

  /** Adds without overflow, and stays below {@link Lease#NEVER}: 9e9 s are 285 years. */
  private static long plus(long nanos, long added) {
    long sum = nanos + added;
    return ((nanos ^ sum) & (added ^ sum)) < 0 ? Lease.NEVER - 1 : Math.min(sum, Lease.NEVER - 1);
  }

  private static long ceilSeconds(long nanos) {
    return nanos / SECOND + (nanos % SECOND > 0 ? 1 : 0);
  }
}
