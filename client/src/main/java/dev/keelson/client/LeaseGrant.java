package dev.keelson.client;

import java.time.Duration;

/**
 * A lease that has been granted.
 *
 * @param id the lease ID
 * @param ttl the time to live without a renewal, which may be longer than requested
 */
public record LeaseGrant(long id, Duration ttl) {}
