package dev.keelson.bench;

import java.util.Locale;

/** The operations of the load. */
enum WorkloadKind {
  /** Puts to random keys. */
  PUT,
  /** Reads of single random keys. */
  GET,
  /** Reads of all keys at once. */
  RANGE,
  /** The same by RangeStream, in many answers. */
  RANGE_STREAM,
  /** Reads and puts of random keys, in a given ratio. */
  MIXED,
  /** Puts guarded by a comparison of the key's last modification, as Kubernetes updates objects. */
  TXN,
  /** Grants of leases that nobody renews. */
  LEASE_GRANT,
  /** Keepalives of random leases, each on a stream of its own. */
  LEASE_KEEPALIVE,
  /** Puts to one key with many watchers: their events are counted. */
  WATCH,
  /** What the API servers of a Kubernetes cluster send for its nodes. */
  KUBERNETES;

  /** Whether keys or leases are there before the load begins. */
  boolean needsKeys() {
    return this != PUT && this != LEASE_GRANT && this != WATCH;
  }

  /** The name on the command line and in reports. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
