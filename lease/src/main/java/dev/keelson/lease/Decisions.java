package dev.keelson.lease;

import java.util.List;

/**
 * What the leader must append to the log. Each decision carries the epoch of the lease that it was
 * taken on: it has no effect on a lease that has changed since (LE-epoch).
 *
 * @param expiries leases to revoke, whose time is over
 * @param checkpoints remaining times of leases with a long TTL
 */
public record Decisions(List<Expiry> expiries, List<Checkpoint> checkpoints) {

  /** A lease to be revoked. */
  public record Expiry(long id, long epoch) {}

  /** The remaining time of a lease, rounded up. */
  public record Checkpoint(long id, long epoch, long remainingSeconds) {}

  public Decisions {
    expiries = List.copyOf(expiries);
    checkpoints = List.copyOf(checkpoints);
  }
}
