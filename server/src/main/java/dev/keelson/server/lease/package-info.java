/**
 * Lease expiry and renewal in a running member: the lessor thread, requests from clients and peers,
 * and the proposals that revoke expired leases.
 */
@NullMarked
package dev.keelson.server.lease;

import org.jspecify.annotations.NullMarked;
