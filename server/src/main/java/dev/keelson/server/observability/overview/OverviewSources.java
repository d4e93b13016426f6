package dev.keelson.server.observability.overview;

import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.http.HttpEndpoint;
import dev.keelson.server.backup.BackupOutline;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.HttpPolicy;
import dev.keelson.server.maintenance.space.DiskSpace;
import dev.keelson.server.observability.metrics.MetricSources;
import dev.keelson.server.replication.PeerSurvey;
import dev.keelson.server.state.watch.WatchHub;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the overview reads from a member.
 *
 * @param metrics serves GET /metrics
 * @param unhealthy why the member cannot serve; empty if it can
 */
public record OverviewSources(
    MetricSources member,
    HttpEndpoint metrics,
    Supplier<StatusResponse> status,
    Supplier<Optional<NotReadyReason>> unhealthy,
    WatchHub watches,
    Optional<BackupOutline> backupOutline,
    DiskSpace disk,
    HttpPolicy http,
    PeerSurvey survey,
    Clock clock,
    LongSupplier epochMillis) {}
