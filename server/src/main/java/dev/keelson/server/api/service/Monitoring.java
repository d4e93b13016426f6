package dev.keelson.server.api.service;

import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.http.HealthMeasures;
import dev.keelson.server.api.http.HttpEndpoint;
import dev.keelson.server.api.inspect.ClusterInsight;
import dev.keelson.server.backup.Backups;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.maintenance.usage.MemberUsage;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a client port counts, and where it is told.
 *
 * @param endpoint answers GET /metrics
 * @param standstill why this member cannot serve though it lives; empty if it can
 * @param cluster empty in a simulation
 * @param usage empty in a simulation
 */
public record Monitoring(
    CallMeasures calls,
    HealthMeasures health,
    HttpEndpoint endpoint,
    Supplier<Optional<NotReadyReason>> standstill,
    Optional<ClusterInsight> cluster,
    CallAudit audit,
    Optional<MemberUsage> usage,
    Optional<Backups> backups) {

  /** Of a member without a watchdog and an audit log. */
  public Monitoring(CallMeasures calls, HealthMeasures health, HttpEndpoint endpoint) {
    this(
        calls,
        health,
        endpoint,
        Optional::empty,
        Optional.empty(),
        CallAudit.NONE,
        Optional.empty(),
        Optional.empty());
  }
}
