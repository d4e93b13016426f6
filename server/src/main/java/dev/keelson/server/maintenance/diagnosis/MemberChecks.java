package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the resources of one running member. Metrics that it does not have are skipped. */
final class MemberChecks {
  private static final double NEARLY_FULL = 0.8;
  private static final double FULL = 0.95;
  private static final double DAYS_TO_RENEW = 14;
  private static final double DAYS_LEFT_NOW = 2;
  private static final long FEW_FILES = 4_096;
  private static final double MANY_MISSES = 10_000;
  private static final double HIGH_MISS_RATE = 0.2;
  private static final double MIB = 1 << 20;

  /** For builds that do not report their limit. As in the alert KeelsonBackupLags. */
  private static final double BACKUP_LAG_SECONDS = 120;

  /** As in the alert KeelsonAuditLinesLost. */
  private static final double RECENT_LOSS_SECONDS = 3_600;

  private final String name;
  private final MetricsPage metrics;
  private final List<Finding> found = new ArrayList<>();

  private MemberChecks(String name, MetricsPage metrics) {
    this.name = name;
    this.metrics = metrics;
  }

  static List<Finding> of(String name, Probe probe, Optional<String> leader) {
    var checks = new MemberChecks(name, probe.metrics());
    probe.status().ifPresent(checks::checkQuota);
    checks.checkResponses(probe);
    checks.checkBackups(leader);
    checks.checkCorruption();
    checks.checkAuditLog();
    checks.checkCertificates();
    checks.checkProcess();
    checks.checkCache();
    return checks.found;
  }

  private void find(Level level, String problem, String advice) {
    found.add(new Finding(level, name, problem, advice));
  }

  private void impaired(String problem, String advice) {
    found.add(Finding.impairment(name, problem, advice));
  }

  private void checkResponses(Probe probe) {
    if (probe.status().isPresent() && metrics.samples().isEmpty()) {
      find(
          Level.WARNING,
          "does not serve its metrics, so its disk, clock, backups and certificates were not"
              + " checked",
          "If it has just started or is busy, run doctor again. Otherwise check that /metrics is"
              + " reachable at %s.".formatted(probe.endpoint()));
    }
    String unhealthy = probe.pages().health().reason();
    if (metrics.values("keelson_stalled_workers").sum() > 0) {
      find(
          Level.ACT_NOW,
          "has a stalled thread",
          NotReadyReason.Code.STALLED.advice().orElseThrow());
    } else if (probe.serves()
        && !unhealthy.isEmpty()
        && !probe.pages().sheds()
        && probe.pages().health().waitsFor().filter(NotReadyReason::servesReads).isEmpty()) {
      find(Level.ACT_NOW, "fails its health check: " + unhealthy, "Check its server log.");
    }
    // A learner refuses to authenticate users, so it cannot return its status to them.
    if (probe.serves() && metrics.values("etcd_server_is_learner").sum() == 0) {
      probe
          .failure()
          .filter(failure -> !failure.isAboutCredentials())
          .ifPresent(
              failure ->
                  find(
                      Level.ACT_NOW,
                      "serves HTTP, but its gRPC API " + failure.problem(),
                      failure.advice()));
    }
  }

  private void checkQuota(StatusResponse status) {
    double share = (double) status.getDbSizeInUse() / status.getDbSizeQuota();
    if (status.getDbSizeQuota() > 0 && share > NEARLY_FULL) {
      find(
          share > FULL ? Level.ACT_NOW : Level.WARNING,
          "has used %d%% of its quota".formatted(Math.round(share * 100)),
          "Delete keys and compact, or raise --quota-backend-bytes.");
    }
  }

  private void checkBackups(Optional<String> leader) {
    var lagLimit = metrics.values("keelson_backup_lag_limit_seconds").findFirst();
    // Builds that do not report the limit never delete backups from a full location.
    String advice =
        "Its server log has the cause. Check the mount, permissions or credentials of its"
            + " --backup-dir. "
            + (lagLimit.isPresent()
                ? "If the location is full, the member deletes expired backups. If that is not"
                    + " enough, add disk space or lower --backup-retention and --backup-keep."
                : "If the location is full, add disk space.")
            + " Backups resume once the cause is fixed.";
    var since = metrics.values("keelson_backup_failing_since_timestamp_seconds").findFirst();
    long failures = (long) metrics.values("keelson_backup_failures_total").sum();
    double last = metrics.values("keelson_backup_last_timestamp_seconds").sum();
    double lag = metrics.values("keelson_backup_last_saved_change_age_seconds").sum();
    String newest = last > 0 ? "; the newest full backup is from " + Words.time(last) : "";
    if (since.orElse(0) > 0) {
      impaired(
          "has been failing to write backups since %s%s"
              .formatted(Words.time(since.getAsDouble()), newest),
          advice);
    } else if (lag > lagLimit.orElse(BACKUP_LAG_SECONDS)) {
      impaired(
          "has a backup location that lacks the changes of the last %d s".formatted((long) lag),
          "A restore from it would lose them. " + lagAdvice(leader));
    } else if (since.isEmpty() && failures > 0) {
      // Older builds only count failures, and do not report whether they have ended.
      find(
          Level.WARNING,
          "has failed to write backups since it started (failures: %d)%s"
              .formatted(failures, newest),
          advice + " This build reports the failures until it restarts.");
    }
    if (metrics.values("keelson_backup_trial_failures_total").sum() > 0) {
      find(
          Level.NOTE,
          "has found a backup that cannot be restored since it started",
          "Run `keelson snapshot verify LOCATION` on its --backup-dir.");
    }
  }

  private String lagAdvice(Optional<String> leader) {
    if (leader.equals(Optional.of(name))) {
      return name + " is the leader and writes the backups. Check the speed of the location.";
    }
    return ("If the members share the location, check that the --backup-dir of the leader%s leads"
            + " to it: a mount may be missing. Otherwise check the speed of the location.")
        .formatted(leader.map(one -> ", " + one + ",").orElse(""));
  }

  private void checkCorruption() {
    long repairs = (long) metrics.values("keelson_disk_repairs_total").sum();
    if (repairs > 0) {
      find(
          Level.NOTE,
          "has repaired corrupt data since it started (repairs: %d)".formatted(repairs),
          "Check or replace its disk. Its server log names the file.");
    }
    for (var copies : metrics.named("keelson_disk_corrupt_copies")) {
      String directory = copies.label("directory");
      if (copies.value() > 0 && copies.label("state").equals("in_use")) {
        find(
            Level.ACT_NOW,
            "has corrupt data in " + directory,
            NotReadyReason.Code.CORRUPT.advice().orElseThrow());
      } else if (copies.value() > 0) {
        find(
            Level.WARNING,
            "has replaced corrupt data in %s (repairs: %d)"
                .formatted(directory, (long) copies.value()),
            "Check or replace that disk. The file member.lost*/CORRUPT names the cause. Once all"
                + " members are healthy, delete member.lost* to clear this warning.");
      }
    }
  }

  private void checkAuditLog() {
    long lost = (long) metrics.values("keelson_audit_lost_lines_total").sum();
    if (lost == 0) {
      return;
    }
    // Older builds only count the lines.
    double last = metrics.values("keelson_audit_last_loss_timestamp_seconds").sum();
    boolean isPast =
        last > 0 && metrics.values("keelson_clock_seconds").sum() - last > RECENT_LOSS_SECONDS;
    find(
        isPast ? Level.NOTE : Level.WARNING,
        "has lost audit log lines since it started (lines: %d)%s"
            .formatted(lost, last > 0 ? ", most recently at " + Words.time(last) : ""),
        "Check the disk space and the speed of its --audit-log. Lost lines cannot be recovered.");
  }

  private void checkCertificates() {
    if (metrics.values("keelson_certificate_problem").sum() > 0) {
      find(
          Level.ACT_NOW,
          "has an expired certificate, or a certificate file that it cannot use",
          "Replace the file that its server log names. The member reloads it automatically.");
      return;
    }
    var days = metrics.values("keelson_certificate_days_left").min();
    if (days.isPresent() && days.getAsDouble() < DAYS_TO_RENEW) {
      find(
          days.getAsDouble() < DAYS_LEFT_NOW ? Level.ACT_NOW : Level.WARNING,
          "has a certificate that expires in %s days".formatted(Words.number(days.getAsDouble())),
          "Renew the certificate. The member reloads it automatically.");
    }
  }

  private void checkProcess() {
    found.addAll(Allowance.of(metrics).check(name, ""));
    if (metrics.values("keelson_state_differences_total").sum() > 0) {
      find(
          Level.WARNING,
          "has detected, since it started, that another member's data differed",
          "A member whose data differs exits with code 73. Replace that member.");
    }
    if (metrics.values("process_max_fds").anyMatch(most -> most < FEW_FILES)) {
      find(
          Level.WARNING,
          "has a low limit on open files and connections",
          "Raise the limit (ulimit -n) to 65536.");
    }
  }

  /** Misses in a cache that is not full, such as those after a restart, need no more memory. */
  private void checkCache() {
    double limit = metrics.values("keelson_value_cache_limit_bytes").sum();
    double needed = metrics.values("keelson_value_cache_needed_bytes").sum();
    double misses = metrics.values("keelson_value_cache_misses_total").sum();
    double missRate = misses / (misses + metrics.values("keelson_value_cache_hits_total").sum());
    boolean isFull = metrics.values("keelson_value_cache_bytes").sum() > limit * NEARLY_FULL;
    if (isFull
        && needed * NEARLY_FULL > limit
        && misses >= MANY_MISSES
        && missRate > HIGH_MISS_RATE) {
      find(
          Level.NOTE,
          "would read faster with more memory: %.0f%% of its reads miss its %.0f MiB value cache"
              .formatted(missRate * 100, limit / MIB),
          "To cache all values, set --memory-bytes=%.0fMiB, "
                  .formatted(
                      Math.ceil(metrics.values("keelson_memory_recommended_bytes").sum() / MIB))
              + "and give its machine or container at least as much.");
    }
  }
}
