package dev.keelson.server;

import dev.keelson.server.api.audit.AuditLog;
import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.CallLoad;
import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.http.HealthMeasures;
import dev.keelson.server.api.http.HttpEndpoint;
import dev.keelson.server.api.service.LiveStoreInsight;
import dev.keelson.server.api.service.MemberStatus;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.backup.BackupOutline;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.certificates.CertificateWatch;
import dev.keelson.server.maintenance.usage.LoadTables;
import dev.keelson.server.maintenance.usage.MemberUsage;
import dev.keelson.server.observability.metrics.MemberMetrics;
import dev.keelson.server.observability.metrics.MetricSources;
import dev.keelson.server.observability.overview.Overview;
import dev.keelson.server.observability.overview.OverviewSources;
import dev.keelson.server.observability.watchdog.Watchdog;
import dev.keelson.server.replication.transport.NettyPeerTransport;
import dev.keelson.server.support.CloseStack;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Wires the metrics, the health checks and the console's overview of a member. */
record MemberMonitoring(
    ServerConfig config,
    MemberEnvironment environment,
    MemberRuntime runtime,
    CloseStack closeStack) {
  private static final String OVERVIEW = "keelson-overview";

  Monitoring start(
      Watchdog watchdog,
      NettyPeerTransport transport,
      CertificateWatch certificates,
      Optional<AuditLog> audit,
      Predicate<SocketAddress> hasTakenOver) {
    var machine = environment.machine();
    var tasks = runtime.tasks();
    var usage =
        new MemberUsage(tasks.usage, new LoadTables(machine.clock().nanoTime()), runtime.survey());
    var calls =
        new CallMeasures(
            config.metrics().extensive() ? Optional.of(machine.clock()) : Optional.empty(),
            new CallLoad(usage.load(), machine.clock()));
    var health = new HealthMeasures();
    var sources =
        new MetricSources(
            config,
            runtime.identity(),
            runtime.stages(),
            runtime.store(),
            runtime.space(),
            runtime.leases()::stats,
            runtime.watch()::stats,
            transport::stats,
            runtime.membership().returning()::replacements,
            calls,
            health,
            watchdog::stalls,
            tasks.scrub,
            tasks.reclaimer.rewrites(),
            runtime.corruption(),
            tasks.usage,
            tasks.backups,
            audit,
            certificates,
            machine.epochSeconds(),
            runtime::clusterEpochSeconds,
            hasTakenOver,
            config.resources().memoryBytes(Runtime.getRuntime().maxMemory())
                + machine.tuning().store().offHeapBytes());
    var metrics = new MemberMetrics(sources);
    closeStack.add(metrics);
    runtime.replica().memberHealth().watchThreads(watchdog::reason);
    Supplier<Optional<NotReadyReason>> notReady = runtime.replica().memberHealth()::notReady;
    var overview = overview(sources, metrics, notReady);
    closeStack.add(overview);
    overview.start();
    var audited = audit.isPresent() ? audit.get() : CallAudit.NONE;
    return new Monitoring(
        calls,
        health,
        metrics,
        notReady,
        Optional.of(overview),
        audited,
        Optional.of(usage),
        tasks.backups);
  }

  private Overview overview(
      MetricSources member, HttpEndpoint metrics, Supplier<Optional<NotReadyReason>> notReady) {
    var machine = environment.machine();
    var store = runtime.store();
    var insight = new LiveStoreInsight(store, runtime.tasks().reclaimer);
    var status =
        new MemberStatus(
            runtime.replica(),
            insight,
            runtime.space(),
            store.alarms()::raised,
            store.version()::current);
    var outline =
        config
            .resources()
            .backup()
            .map(rule -> new BackupOutline(rule.location(), machine.disk(), machine.epochMillis()));
    return new Overview(
        new OverviewSources(
            member,
            metrics,
            () -> status.of(runtime.identity(), store.current().revision()),
            notReady,
            runtime.watch(),
            outline,
            machine.space(),
            config.http(),
            runtime.survey(),
            machine.clock(),
            machine.epochMillis()),
        environment.failureOf(OVERVIEW),
        environment.worker(OVERVIEW));
  }
}
