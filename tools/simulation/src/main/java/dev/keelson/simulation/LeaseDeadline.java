package dev.keelson.simulation;

import dev.keelson.storage.mvcc.StoredLease;

/**
 * LE-max, once the faults are over: a lease that no client renews is gone when its TTL has passed
 * since the last request for it, or since the current leader was elected, which starts every TTL
 * anew.
 */
final class LeaseDeadline {
  private static final long SECOND = 1_000_000_000;
  private static final double DRIFT = 0.01;
  private static final long GRACE_NANOS = 2 * SECOND;

  /** A member that cannot reach the leader holds a renewal until the request times out. */
  private static final long RENEWAL_DELAY_NANOS = 5 * SECOND;

  /** The log records the remaining time of a lease at this interval. */
  private static final long RECORD_NANOS = SECOND;

  /** One sync or wake-up in a hundred takes forty times as long as most, and some of those more. */
  private static final long SLOWEST = 400;

  private final World world;
  private final long allowedNanos;
  private long term;
  private long ledSince;
  private long held;
  private long grewAt;
  private long freshEpoch;
  private long renewed;

  LeaseDeadline(World world) {
    this.world = world;
    var load = world.settings().load();
    var speeds = world.settings().speeds();
    long life = (long) (load.ttlSeconds() * SECOND * (1 + DRIFT));
    long recorded = load.leasesAreRecorded() ? RECORD_NANOS : 0;
    long pace = SLOWEST * (speeds.syncNanos() + speeds.threadNanos());
    this.allowedNanos = life + GRACE_NANOS + recorded + pace;
  }

  /** The number of leases does not show a late renewal, or a late grant while another expires. */
  private void notice(StoredLease lease) {
    if (lease.remainingSeconds() == 0) {
      freshEpoch = Math.max(freshEpoch, lease.epoch());
    }
  }

  /**
   * Checks the leases of the current leader.
   *
   * @param possibleSince when the cluster could first write again
   */
  void check(long possibleSince) {
    var leader = world.leader().flatMap(SimulatedMember::life);
    if (leader.isEmpty()) {
      return;
    }
    long now = world.timeline().now();
    var core = leader.get().core();
    if (core.replica().status().term() != term) {
      term = core.replica().status().term();
      ledSince = now;
    }
    long before = held;
    held = core.leases().stats().leases();
    // The member that took the request may have been paused: time counts from when the lease
    // exists.
    long freshBefore = freshEpoch;
    world.monitor().unnoticed(() -> core.store().current().forEachLease(this::notice));
    long renewedBefore = renewed;
    renewed = core.leases().stats().renewed();
    boolean lateRenewal =
        renewed > renewedBefore && now - world.leaseAskedAt() < RENEWAL_DELAY_NANOS;
    grewAt = held > before || freshEpoch > freshBefore || lateRenewal ? now : grewAt;
    long since =
        Math.max(Math.max(ledSince, possibleSince), Math.max(grewAt, world.leaseAskedAt()));
    if (held > 0 && now - since > allowedNanos) {
      throw new SimulationFailure(
          "I20",
          "%s still has %d leases after %d ns, %d are allowed"
              .formatted(leader.get().member().name(), held, now - since, allowedNanos));
    }
  }
}
