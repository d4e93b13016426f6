/**
 * A client for Keelson and other servers that implement the etcd v3 API, with keys, transactions,
 * watches and leases. The entry point is {@link dev.keelson.client.KeelsonClient}.
 */
@NullMarked
package dev.keelson.client;

import org.jspecify.annotations.NullMarked;
