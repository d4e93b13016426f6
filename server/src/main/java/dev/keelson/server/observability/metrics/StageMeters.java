package dev.keelson.server.observability.metrics;

import dev.keelson.server.health.Condition;
import dev.keelson.server.health.MemberHealth;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Supplier;

/** {@code keelson_*}: queue, batch size and duration of each stage. */
record StageMeters(MetricSources sources) {
  void register(MetricFamilies families, MeterRegistry registry) {
    var stages = sources.stages();
    var inbox = stages.inbox();
    queue(registry, "calls", () -> sources.calls().waiting());
    queue(registry, "replica_messages", () -> inbox.depth().messages());
    queue(registry, "replica_proposals", () -> inbox.depth().proposals());
    queue(registry, "replica_reads", () -> inbox.depth().reads());
    queue(registry, "wal", () -> stages.wal().queued());
    queue(registry, "apply", () -> stages.apply().queued());
    families.histogram(
        "keelson_replica_batch_inputs",
        "Number of messages, proposals and reads per iteration of the Raft thread.",
        stages.replica().measures().batches());
    families.histogram(
        "keelson_wal_batch_appends",
        "Number of WAL appends per fdatasync call.",
        stages.wal().measures().batches());
    families.histogram(
        "keelson_apply_batch_entries",
        "Number of entries per applied batch.",
        stages.apply().measures().batches());
    families.histogram(
        "keelson_apply_duration_seconds",
        "Time to apply a batch, from its first entry to its last response.",
        stages.apply().measures().times());
    families.histogram(
        "keelson_store_flush_duration_seconds",
        "Latency of flushing the store to disk.",
        stages.flushLoop().flushes());
    var comparison = stages.apply().comparison();
    families.gauge(
        "keelson_state_agreed_index",
        "Last Raft index at which a reported state hash matched this member's hash.",
        comparison::agreedIndex);
    families.counter(
        "keelson_state_differences_total",
        "Number of reported state hashes that differed from this member's hash.",
        comparison::different);
    registerHealth(families, inbox.memberHealth());
    families.gauge(
        "keelson_wal_recent_latency_seconds",
        "Median time until the last nine sampled WAL appends were durable.",
        inbox::walLatencySeconds);
    families.gauges(
        "keelson_stalled_workers",
        "Number of stalled threads. A stalled core thread prevents serving requests.",
        List.of("kind"),
        sink -> {
          sink.value(stalled(true), "core");
          sink.value(stalled(false), "background");
        });
    Gauge.builder("keelson.apply.backlog", () -> behind())
        .description("Number of entries that are committed but not yet applied.")
        .register(registry);
  }

  private static void registerHealth(MetricFamilies families, MemberHealth health) {
    families.gauge(
        "keelson_member_shedding",
        "1 while this member sends its clients to other members because it has fallen behind.",
        () -> health.decision().isShedding() ? 1 : 0);
    families.gauges(
        "keelson_member_condition",
        "1 for each condition that this member reports to its peers and the health policy.",
        List.of("condition"),
        sink -> {
          var present = health.decision().conditions();
          for (var condition : Condition.values()) {
            sink.value(present.contains(condition) ? 1 : 0, condition.id());
          }
        });
    families.gauges(
        "keelson_member_not_ready",
        "1 while this member is not ready, with the code that /health reports; otherwise 0.",
        List.of("code"),
        sink ->
            health
                .notReady()
                .ifPresentOrElse(
                    reason -> sink.value(1, reason.code().id()), () -> sink.value(0, "")));
    families.gauge(
        "keelson_member_lag_seconds",
        "Time for which this member's WAL has not synced, or its store has been behind.",
        () -> health.decision().progress().lag() / 1e3);
  }

  private static void queue(MeterRegistry registry, String stage, Supplier<Number> depth) {
    Gauge.builder("keelson.queue.depth", depth)
        .description("Number of items queued for each processing stage.")
        .tag("stage", stage)
        .register(registry);
  }

  private double stalled(boolean core) {
    return (double) sources.stalls().get().stream().filter(one -> one.core() == core).count();
  }

  private long behind() {
    // first, so that the difference is never negative
    long applied = sources.store().current().applied().index();
    return Math.max(0, sources.stages().inbox().status().commitIndex() - applied);
  }
}
