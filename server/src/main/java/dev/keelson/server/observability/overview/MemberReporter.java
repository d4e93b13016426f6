package dev.keelson.server.observability.overview;

import dev.keelson.api.console.BackupState;
import dev.keelson.api.console.Certificate;
import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.MemberReport;
import dev.keelson.api.console.MemberState;
import dev.keelson.server.api.call.MethodMeasures;
import dev.keelson.server.backup.BackupOutline;
import dev.keelson.server.backup.Backups;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.version.BuildVersion;
import dev.keelson.server.config.HttpPolicy;
import dev.keelson.server.health.Condition;
import dev.keelson.server.observability.metrics.MetricSources;

/** Samples this member once a second, and reports its state. Confined to one thread. */
final class MemberReporter {
  private final OverviewSources sources;
  private final MetricSources member;
  private final long startedMillis;
  private final LoadSeries load = new LoadSeries();
  private final EventLog events;
  private final RecentMetrics metrics;
  private final RecentVolume volume;
  private String build = "";

  MemberReporter(OverviewSources sources) {
    this.sources = sources;
    this.member = sources.member();
    this.startedMillis = sources.epochMillis().getAsLong();
    this.events = new EventLog(member, startedMillis);
    this.metrics = new RecentMetrics(sources.metrics(), sources.clock());
    this.volume = new RecentVolume(sources.disk());
  }

  /** Closes the second that has just ended. */
  void sample(long nowMillis) {
    long reads =
        member.calls().methods().stream()
            .filter(method -> method.name().startsWith("Range"))
            .mapToLong(MethodMeasures::started)
            .sum();
    load.sample(nowMillis / 1_000 - 1, reads, member.stages().pending().durations().counts());
    events.sample(nowMillis);
  }

  MemberReport report(ClusterRequest request) {
    // First, so that all members read their indexes at about the same time.
    var status = sources.status().get();
    var text = metrics.text();
    long now = sources.epochMillis().getAsLong();
    events.sample(now);
    var http = sources.http();
    var notReady = sources.unhealthy().get();
    var report =
        MemberReport.newBuilder()
            .setState(
                state(request)
                    .setStatus(status)
                    .setNotReady(notReady.map(NotReadyReason::healthText).orElse("")))
            .setNowMillis(now)
            .setLeaderSinceMillis(events.leaderSinceMillis())
            .setMetrics(text.orElse(""))
            .setMetricsPending(text.isEmpty())
            .setUnhealthy(notReady.map(NotReadyReason::healthText).orElse(""))
            .setUnhealthyCode(notReady.map(reason -> reason.code().id()).orElse(""))
            .setAllowsAnyOrigin(http.gateway() && http.origins().contains(HttpPolicy.ANY))
            .addAllLoad(load.steps(request.getSeriesSeconds(), now / 1_000));
    member.usage().forecast().ifPresent(report::setForecast);
    for (var peer : member.peers().get()) {
      if (peer.connected()) {
        report.putLinks(peer.peer(), peer.roundTripNanos() / 1_000);
      }
    }
    return report.build();
  }

  private MemberState.Builder state(ClusterRequest request) {
    if (build.isEmpty()) {
      var current = BuildVersion.current();
      build = "%s (%s)".formatted(current.version(), current.commit());
    }
    var decision = member.stages().inbox().memberHealth().decision();
    var state =
        MemberState.newBuilder()
            .setVersion(build)
            .setStartedMillis(startedMillis)
            .setWalSyncMicros(Math.round(member.stages().inbox().walLatencySeconds() * 1e6))
            .setLagMillis(decision.progress().lag())
            .setShedding(decision.isShedding())
            .addAllConditions(decision.conditions().stream().sorted().map(Condition::id).toList())
            .addAllEvents(events.events());
    volume
        .get()
        .ifPresent(
            disk ->
                state.setDiskFreeBytes(disk.usableBytes()).setDiskTotalBytes(disk.totalBytes()));
    for (var side : member.certificates().sides()) {
      for (var certificate : side.certificates()) {
        state.addCertificates(
            Certificate.newBuilder()
                .setUsedFor(side.name())
                .setFile(certificate.file().toString())
                .setExpiresMillis(certificate.endEpochSeconds() * 1_000)
                .setProblem(side.problem().orElse("")));
      }
    }
    member.backups().ifPresent(backups -> state.setBackups(backups(backups, request)));
    return state;
  }

  private BackupState backups(Backups backups, ClusterRequest request) {
    var state =
        BackupState.newBuilder()
            .setLocation(backups.location())
            .setStream(backups.stream())
            .setLastFullMillis(backups.latest().epochSeconds() * 1_000)
            .setLastFullBytes(backups.latest().bytes())
            .setUnsavedSeconds(backups.lastSavedChangeAgeSeconds())
            .setFailingSinceMillis(backups.failingSinceEpochSeconds() * 1_000);
    backups.lastTrial().ifPresent(state::setLastTrial);
    if (request.getBackupSpans()) {
      sources.backupOutline().flatMap(BackupOutline::recent).ifPresent(state::setListing);
    }
    return state.build();
  }
}
