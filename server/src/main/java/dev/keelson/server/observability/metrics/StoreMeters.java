package dev.keelson.server.observability.metrics;

import dev.keelson.server.backup.Backups;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoreStats;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;

/** {@code etcd_mvcc_*}, {@code etcd_disk_*}, and the metrics of leases. */
record StoreMeters(MetricSources sources) {
  void register(MetricFamilies families) {
    registerSizes(families);
    registerOperations(families);
    registerHistory(families);
    registerDisk(families);
    registerScrub(families);
    sources.backups().ifPresent(backups -> registerBackups(families, backups));
    registerLeases(families);
    registerWatches(families);
  }

  private void registerSizes(MetricFamilies families) {
    families.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Size of the store's compressed files in bytes, but at least the size in use.",
        sized(StoreStats::bytesOnDisk));
    families.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Size of all stored key versions in bytes. The quota applies to this value.",
        sized(StoreStats::bytesInUse));
    families.gauge("etcd_debugging_mvcc_keys_total", "Number of keys.", sized(StoreStats::keys));
  }

  /** Reads a size of the store in use, which stays open meanwhile. */
  private DoubleSupplier sized(ToDoubleFunction<StoreStats> size) {
    return () -> {
      try (var held = sources.store().hold()) {
        return size.applyAsDouble(held.store().stats());
      }
    };
  }

  /** Operations since the store was opened: a restart or an installed snapshot resets them to 0. */
  private void registerOperations(MetricFamilies families) {
    families.counter(
        "etcd_mvcc_put_total", "Number of put operations.", () -> store().operations().puts());
    families.counter(
        "etcd_mvcc_delete_total",
        "Number of delete operations.",
        () -> store().operations().deletes());
    families.counter(
        "etcd_mvcc_range_total",
        "Number of range operations.",
        () -> store().operations().ranges());
    families.counter(
        "etcd_mvcc_txn_total",
        "Number of transactions with more than one operation.",
        () -> store().operations().txns());
    families.gauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "Total size of the keys and values written by puts, in bytes.",
        () -> store().operations().putBytes());
  }

  private void registerHistory(MetricFamilies families) {
    families.gauge(
        "etcd_debugging_mvcc_current_revision",
        "Current revision of the store.",
        () -> store().revision());
    families.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "Revision of the last compaction.",
        () -> store().compactRevision());
    families.counter(
        "etcd_debugging_mvcc_db_compaction_keys_total",
        "Number of key versions removed by compaction.",
        () -> store().compactor().removedVersions());
  }

  private void registerDisk(MetricFamilies families) {
    var stages = sources.stages();
    families.histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "Latency of WAL fdatasync calls.",
        stages.wal().measures().syncs());
    families.gauge(
        "etcd_disk_wal_write_bytes_total",
        "Bytes of entries written to the WAL, excluding record framing.",
        () -> stages.wal().measures().bytes());
    families.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "Latency of committing a batch to the store, excluding the flush to disk.",
        stages.apply().measures().commits());
    families.histogram(
        "etcd_disk_backend_defrag_duration_seconds",
        "Duration of automatic and requested defragmentations, which do not block requests.",
        sources.defragmentations());
    families.histogram(
        "etcd_debugging_snap_save_total_duration_seconds",
        "Latency of flushing the store to disk, which replaces etcd's periodic Raft snapshot.",
        stages.flushLoop().flushes());
  }

  private void registerScrub(MetricFamilies families) {
    var scrub = sources.scrub();
    families.counter(
        "keelson_scrub_passes_total",
        "Number of completed scrubs, which check all files for corruption.",
        scrub::passes);
    families.counter("keelson_scrub_bytes_total", "Bytes read by scrubs.", scrub::bytes);
    var corruption = sources.corruption();
    families.gauges(
        "keelson_disk_corrupt_copies",
        "Corrupt copies of the member's data: the one in use, and those that repairs have kept.",
        List.of("directory", "state"),
        sink -> {
          String directory = corruption.dataDir().toString();
          sink.value(corruption.reason().isPresent() ? 1 : 0, directory, "in_use");
          sink.value(corruption.keptCopies(), directory, "kept");
        });
    families.counters(
        "keelson_disk_repairs_total",
        "Repairs that kept the member ID: replacements of the store, and drops of WAL records.",
        List.of("part"),
        sink -> {
          sink.value((double) corruption.repairs().stores(), "store");
          sink.value((double) corruption.repairs().wals(), "wal");
        });
  }

  private static void registerBackups(MetricFamilies families, Backups backups) {
    families.gauge(
        "keelson_backup_last_timestamp_seconds",
        "Start of the newest full backup in seconds since the Unix epoch; 0 if there is none.",
        () -> backups.latest().epochSeconds());
    families.gauge(
        "keelson_backup_last_bytes",
        "Size of the newest full backup in bytes.",
        () -> backups.latest().bytes());
    families.counter(
        "keelson_backup_failures_total", "Number of failed backup attempts.", backups::failures);
    families.gauge(
        "keelson_backup_failing_since_timestamp_seconds",
        "Unix time since which backups fail or their location is unresponsive; 0 if they work.",
        backups::failingSinceEpochSeconds);
    families.gauge(
        "keelson_backup_last_saved_change_age_seconds",
        "Seconds for which this member's backup location has lacked changes, whichever member"
            + " writes to it; 0 if it lacks none.",
        backups::lastSavedChangeAgeSeconds);
    families.gauges(
        "keelson_backup_timeline",
        "1, with the ID of the timeline to which this member writes backups. 0, with an empty ID,"
            + " while it writes none.",
        List.of("timeline"),
        sink -> {
          String timeline = backups.status().timeline().getId();
          sink.value(timeline.isEmpty() ? 0 : 1, timeline);
        });
    families.gauge(
        "keelson_backup_incomplete",
        "1 while a file that a restore of the newest state needs is missing or corrupt. Only the"
            + " member that writes the backups checks them.",
        () -> backups.status().incomplete() ? 1 : 0);
    families.gauge(
        "keelson_backup_checked_timestamp_seconds",
        "Unix time at which this member last found those files intact; 0 if it has not checked"
            + " them.",
        () -> backups.status().checkedEpochSeconds());
    families.gauges(
        "keelson_backup_rollback",
        "1 if the cluster was started from an older copy of its disks, with the timeline and the"
            + " revisions that it lacks. Otherwise 0, with empty labels.",
        List.of("timeline", "after_revision", "last_revision"),
        sink -> {
          var status = backups.status();
          if (status.rolledBackFrom() == 0) {
            sink.value(0, "", "", "");
          } else {
            sink.value(
                1,
                status.timeline().getParent(),
                Long.toString(status.timeline().getForkRevision()),
                Long.toString(status.rolledBackFrom()));
          }
        });
    families.counter(
        "keelson_backup_trials_total",
        "Number of trial restores of the newest backup.",
        backups::trials);
    families.counter(
        "keelson_backup_trial_failures_total",
        "Number of failed trial restores.",
        backups::failedTrials);
  }

  private void registerLeases(MetricFamilies families) {
    var leases = sources.leases();
    families.counter(
        "etcd_debugging_lease_granted_total",
        "Number of leases granted.",
        () -> leases.get().granted());
    families.counter(
        "etcd_debugging_lease_revoked_total",
        "Number of leases revoked.",
        () -> leases.get().revoked());
    families.counter(
        "etcd_debugging_lease_renewed_total",
        "Number of lease renewals handled by this member as leader.",
        () -> leases.get().renewed());
    families.counter(
        "etcd_debugging_server_lease_expired_total",
        "Number of leases expired by this member as leader.",
        () -> leases.get().expired());
    families.gauge("keelson_leases", "Number of active leases.", () -> leases.get().leases());
  }

  private void registerWatches(MetricFamilies families) {
    var watches = sources.watches();
    families.gauge(
        "etcd_debugging_mvcc_watcher_total", "Number of watchers.", () -> watches.get().watchers());
    families.gauge(
        "etcd_debugging_mvcc_watch_stream_total",
        "Number of watch streams.",
        () -> watches.get().streams());
    families.gauge(
        "etcd_debugging_mvcc_slow_watcher_total",
        "Number of watchers that are catching up from history.",
        () -> watches.get().watchersBehind());
    families.counter(
        "etcd_debugging_mvcc_events_total",
        "Number of events sent to watchers.",
        () -> watches.get().eventsSent());
    families.gauge(
        "keelson_watch_slow_streams",
        "Number of watch streams whose clients read too slowly.",
        () -> watches.get().slowStreams());
    families.gauge(
        "keelson_watch_waiting_bytes",
        "Bytes of watch events queued in memory for clients. Excludes streamed large revisions.",
        () -> watches.get().waitingBytes());
  }

  private MvccStore store() {
    return sources.store().current();
  }
}
