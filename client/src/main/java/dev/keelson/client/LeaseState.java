package dev.keelson.client;

import java.time.Duration;
import java.util.List;

/**
 * The state of a lease in the cluster.
 *
 * @param id the lease ID
 * @param ttl the granted time to live
 * @param remaining the time until the lease expires unless it is renewed, in whole seconds
 * @param keys the attached keys that are in the client's namespace
 */
public record LeaseState(long id, Duration ttl, Duration remaining, List<Bytes> keys) {
  /** Creates an instance with an immutable copy of the keys. */
  public LeaseState {
    keys = List.copyOf(keys);
  }
}
