package dev.keelson.bench;

import dev.keelson.tls.TlsSettings;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The complete, validated parameters of a run.
 *
 * @param label a name for the system under test, copied into the report; may be empty
 * @param tls certificates for TLS; without them connections are plain
 * @param clients most requests in flight, spread evenly over the connections
 * @param threads event loops of the generator
 * @param ratePerSecond intended rate over all clients; without it each client sends its next
 *     request when the last is answered
 * @param readRatio share of reads in {@link WorkloadKind#MIXED}, 0 to 1
 * @param prefill whether every key is written before the load begins
 * @param callTimeoutMillis after which a request without an answer is cancelled and counts as an
 *     error
 * @param serverPids processes whose CPU time and memory are read; may be empty
 * @param watchers open during the load: of the written key in {@link WorkloadKind#WATCH}, otherwise
 *     of keys that are never written
 * @param streams that the watchers share, spread over the connections
 * @param expiringLeases with a key each, granted before the load and never renewed
 * @param nodes of the Kubernetes cluster whose load it is; 0 for other loads
 */
record LoadPlan(
    WorkloadKind workload,
    String label,
    List<Endpoint> endpoints,
    Optional<TlsSettings> tls,
    boolean leaderOnly,
    int connections,
    int clients,
    int threads,
    int keys,
    int keyBytes,
    int valueBytes,
    double readRatio,
    boolean serializable,
    boolean prefill,
    int warmupSeconds,
    int seconds,
    OptionalDouble ratePerSecond,
    int callTimeoutMillis,
    long seed,
    List<Long> serverPids,
    int watchers,
    int streams,
    int expiringLeases,
    int nodes) {

  LoadPlan {
    endpoints = List.copyOf(endpoints);
    serverPids = List.copyOf(serverPids);
  }

  /** Whether anything is written before the load. */
  boolean fills() {
    return prefill || expiringLeases > 0;
  }

  /** Whether keys are changed only if nobody else has. */
  boolean guardsKeys() {
    return workload == WorkloadKind.TXN || workload == WorkloadKind.KUBERNETES;
  }

  /** Whether the report covers events, and the puts only cause them. */
  boolean countsEvents() {
    return workload == WorkloadKind.WATCH;
  }
}
