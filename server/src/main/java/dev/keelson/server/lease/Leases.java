package dev.keelson.server.lease;

import dev.keelson.server.replication.replica.Completion;
import java.util.List;

/** Lease requests of the services. Thread-safe; no method blocks. */
public interface Leases {
  /**
   * Renews a lease for its whole TTL. Answers once the leader has confirmed, after this call, that
   * it leads (LE-renew); for an expired lease, once it is removed (L7).
   */
  void keepAlive(long leaseId, Completion<LeaseTime> completion);

  /** The remaining time of a lease, as the leader knows it (L10). */
  void timeToLive(long leaseId, Completion<LeaseTime> completion);

  /** The leases that this member knows; on the leader, the first to expire comes first (L11). */
  void list(Completion<List<Long>> completion);

  LeaseStats stats();
}
