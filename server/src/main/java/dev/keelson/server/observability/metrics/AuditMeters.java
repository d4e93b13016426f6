package dev.keelson.server.observability.metrics;

import dev.keelson.server.api.audit.AuditLog;
import java.util.Optional;

/** {@code keelson_audit_*}; 0 without an audit log. */
record AuditMeters(Optional<AuditLog> audit) {
  void register(MetricFamilies families) {
    families.counter(
        "keelson_audit_lines_total",
        "Lines written to the audit log.",
        () -> audit.map(AuditLog::written).orElse(0L));
    families.counter(
        "keelson_audit_lost_lines_total",
        "Audit log lines that were dropped because the output was too slow or failed.",
        () -> audit.map(AuditLog::lost).orElse(0L));
    families.gauge(
        "keelson_audit_last_loss_timestamp_seconds",
        "Unix time at which an audit log line was last dropped; 0 if none was since the start.",
        () -> audit.map(AuditLog::lastLossEpochSeconds).orElse(0L));
  }
}
