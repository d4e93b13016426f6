package dev.keelson.server.observability.metrics;

import dev.keelson.server.api.audit.AuditLog;
import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.http.HealthMeasures;
import dev.keelson.server.backup.Backups;
import dev.keelson.server.bootstrap.CorruptionWatch;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.lease.LeaseStats;
import dev.keelson.server.maintenance.certificates.CertificateWatch;
import dev.keelson.server.maintenance.scrub.Scrub;
import dev.keelson.server.maintenance.usage.SpaceScan;
import dev.keelson.server.observability.watchdog.Stall;
import dev.keelson.server.replication.replica.ApplyStage;
import dev.keelson.server.replication.replica.PendingProposals;
import dev.keelson.server.replication.replica.ReplicaInbox;
import dev.keelson.server.replication.replica.ReplicaLoop;
import dev.keelson.server.replication.replica.WalStage;
import dev.keelson.server.replication.transport.PeerStats;
import dev.keelson.server.state.apply.FlushLoop;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.Quota;
import dev.keelson.server.state.watch.WatchStats;
import dev.keelson.server.support.measure.Distribution;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The sources of all metrics. Any thread may read them while the member runs.
 *
 * @param memoryBytes what the member may take
 */
public record MetricSources(
    ServerConfig config,
    ServerIdentity identity,
    Stages stages,
    LiveStore store,
    Quota quota,
    Supplier<LeaseStats> leases,
    Supplier<WatchStats> watches,
    Supplier<List<PeerStats>> peers,
    LongSupplier replacements,
    CallMeasures calls,
    HealthMeasures health,
    Supplier<List<Stall>> stalls,
    Scrub scrub,
    Distribution defragmentations,
    CorruptionWatch corruption,
    SpaceScan usage,
    Optional<Backups> backups,
    Optional<AuditLog> audit,
    CertificateWatch certificates,
    LongSupplier epochSeconds,
    LongSupplier clusterSeconds,
    Predicate<SocketAddress> hasTakenOver,
    long memoryBytes) {
  /** The stages of a write. */
  public record Stages(
      ReplicaInbox inbox,
      PendingProposals pending,
      ReplicaLoop replica,
      WalStage wal,
      ApplyStage apply,
      FlushLoop flushLoop) {}
}
