package dev.keelson.server;

import dev.keelson.server.api.http.HttpEndpoint;
import dev.keelson.server.api.service.LiveStoreInsight;
import dev.keelson.server.api.service.MemberStatus;
import dev.keelson.server.backup.BackupOutline;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.observability.metrics.MetricSources;
import dev.keelson.server.observability.overview.Overview;
import dev.keelson.server.observability.overview.OverviewSources;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Wires the overview of the cluster for the console. */
record MemberOverview(ServerConfig config, MemberCore core, Machine machine) {
  private static final String WORKER = "keelson-overview";

  /**
   * The overview, not started yet.
   *
   * @param failed takes the worker's name and the cause if it ends before it was closed
   */
  Overview open(
      MetricSources member,
      HttpEndpoint metrics,
      Supplier<Optional<String>> unhealthy,
      BiConsumer<String, Throwable> failed) {
    var store = core.store();
    var status =
        new MemberStatus(
            core.replica(),
            new LiveStoreInsight(store, core.reclaimer()),
            core.space(),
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
            () -> status.of(core.identity(), store.current().revision()),
            unhealthy,
            core.watch(),
            outline,
            machine.space(),
            config.http(),
            core.survey(),
            machine.clock(),
            machine.epochMillis()),
        cause -> failed.accept(WORKER, cause),
        machine.workers().worker(WORKER));
  }
}
