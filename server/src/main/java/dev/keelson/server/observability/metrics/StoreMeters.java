package dev.keelson.server.observability.metrics;

import dev.keelson.server.backup.Backups;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoreStats;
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
        "etcd_mvcc_db_total_size_in_bytes", "Bytes on disk", sized(StoreStats::bytesOnDisk));
    families.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Bytes of all stored versions",
        sized(StoreStats::bytesInUse));
    families.gauge("etcd_debugging_mvcc_keys_total", "Keys", sized(StoreStats::keys));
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
    families.counter("etcd_mvcc_put_total", "Puts", () -> store().operations().puts());
    families.counter("etcd_mvcc_delete_total", "Deletes", () -> store().operations().deletes());
    families.counter("etcd_mvcc_range_total", "Ranges", () -> store().operations().ranges());
    families.counter(
        "etcd_mvcc_txn_total",
        "Commands of more than one operation",
        () -> store().operations().txns());
    families.gauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "Bytes of keys and values put",
        () -> store().operations().putBytes());
  }

  private void registerHistory(MetricFamilies families) {
    families.gauge(
        "etcd_debugging_mvcc_current_revision", "Newest revision", () -> store().revision());
    families.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "Revision of the last compaction",
        () -> store().compactRevision());
    families.counter(
        "etcd_debugging_mvcc_db_compaction_keys_total",
        "Versions removed behind compactions",
        () -> store().compactor().removedVersions());
  }

  private void registerDisk(MetricFamilies families) {
    var stages = sources.stages();
    families.histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "Time of an fdatasync of the log",
        stages.wal().measures().syncs());
    families.gauge(
        "etcd_disk_wal_write_bytes_total",
        "Bytes of entries made durable in the log",
        () -> stages.wal().measures().bytes());
    families.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "Time the store takes for a batch of entries",
        stages.apply().measures().commits());
  }

  private void registerScrub(MetricFamilies families) {
    var scrub = sources.scrub();
    families.counter(
        "keelson_scrub_passes_total", "Times that all files were read for damage", scrub::passes);
    families.counter("keelson_scrub_bytes_total", "Bytes that were read for damage", scrub::bytes);
  }

  private static void registerBackups(MetricFamilies families, Backups backups) {
    families.gauge(
        "keelson_backup_last_timestamp_seconds",
        "When the newest backup was begun; 0 for none",
        () -> backups.latest().epochSeconds());
    families.gauge(
        "keelson_backup_last_bytes", "Size of the newest backup", () -> backups.latest().bytes());
    families.counter(
        "keelson_backup_failures_total", "Backups that could not be made", backups::failures);
    families.gauge(
        "keelson_backup_failing_since_timestamp_seconds",
        "Since when backups fail or their location hangs; 0 while they work",
        backups::failingSinceEpochSeconds);
    families.gauge(
        "keelson_backup_last_saved_change_age_seconds",
        "Time since changes were last saved; 0 if none is unsaved or another member saves them",
        backups::lastSavedChangeAgeSeconds);
    families.counter(
        "keelson_backup_trials_total",
        "Times that the newest backup was read as a restore does",
        backups::trials);
    families.counter(
        "keelson_backup_trial_failures_total",
        "Times that it could not be restored",
        backups::failedTrials);
  }

  private void registerLeases(MetricFamilies families) {
    var leases = sources.leases();
    families.counter(
        "etcd_debugging_lease_granted_total", "Leases granted", () -> leases.get().granted());
    families.counter(
        "etcd_debugging_lease_revoked_total", "Leases revoked", () -> leases.get().revoked());
    families.counter(
        "etcd_debugging_lease_renewed_total",
        "Leases renewed by this member as leader",
        () -> leases.get().renewed());
    families.counter(
        "etcd_debugging_server_lease_expired_total",
        "Leases this member, as leader, let expire",
        () -> leases.get().expired());
    families.gauge("keelson_leases", "Leases that exist", () -> leases.get().leases());
  }

  private void registerWatches(MetricFamilies families) {
    var watches = sources.watches();
    families.gauge("etcd_debugging_mvcc_watcher_total", "Watchers", () -> watches.get().watchers());
    families.gauge(
        "etcd_debugging_mvcc_watch_stream_total", "Watch streams", () -> watches.get().streams());
    families.gauge(
        "etcd_debugging_mvcc_slow_watcher_total",
        "Watchers that are behind and told from history",
        () -> watches.get().watchersBehind());
    families.counter(
        "etcd_debugging_mvcc_events_total",
        "Events told to watchers",
        () -> watches.get().eventsSent());
    families.gauge(
        "keelson_watch_slow_streams",
        "Watch streams whose clients do not take what they are told",
        () -> watches.get().slowStreams());
    families.gauge(
        "keelson_watch_waiting_bytes",
        "Bytes of events that clients have not taken yet",
        () -> watches.get().waitingBytes());
  }

  private MvccStore store() {
    return sources.store().current();
  }
}
