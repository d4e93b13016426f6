package dev.keelson.server.observability.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The flags that must be equal on all members, because any member can become the leader or serve a
 * client. The doctor and the alert rules compare them.
 */
record ProtectionMeters(ServerConfig config) {
  private static final String ON = "set";
  private static final String OFF = "not set";
  private static final int FINGERPRINT_DIGITS = 8;

  // Well above the intervals at which changes are saved and followers look for them.
  private static final int DIRECTORY_LAG_SECONDS = 10;
  private static final int BUCKET_LAG_SECONDS = 60;

  void register(MetricFamilies families) {
    var settings = settings();
    families.gauges(
        "keelson_protection_setting",
        "Always 1. The labels are a backup or audit flag that must be equal on all members, and its"
            + " effective value. Keys and prefixes appear as fingerprints.",
        List.of("flag", "value"),
        sink -> settings.forEach((flag, value) -> sink.value(1, flag, value)));
    config
        .resources()
        .backup()
        .map(backup -> backup.location() instanceof BackupLocation.Bucket)
        .ifPresent(
            isBucket ->
                families.gauge(
                    "keelson_backup_lag_limit_seconds",
                    "Age of unsaved changes above which doctor and the console warn.",
                    () -> isBucket ? BUCKET_LAG_SECONDS : DIRECTORY_LAG_SECONDS));
  }

  /** Without paths, which may differ, and without flags that have no effect on this member. */
  Map<String, String> settings() {
    var settings = new TreeMap<>(Map.of("backup-dir", OFF, "audit-log", OFF));
    config
        .resources()
        .backup()
        .ifPresent(
            backup -> {
              settings.put("backup-dir", ON);
              settings.put("backup-encrypt-to", fingerprint(backup.recipients().keys()));
              settings.put("backup-interval", duration(backup.intervalSeconds()));
              settings.put("backup-keep", Integer.toString(backup.keep()));
              settings.put("backup-retention", duration(backup.retentionSeconds()));
            });
    config
        .log()
        .audit()
        .ifPresent(
            audit -> {
              settings.put("audit-log", ON);
              settings.put("audit-log-reads", fingerprint(audit.readPrefixes()));
            });
    return settings;
  }

  /** Metrics need no user, so they do not list the values. A guess can still be confirmed. */
  private static String fingerprint(List<String> values) {
    if (values.isEmpty()) {
      return OFF;
    }
    String hash =
        Hashing.sha256().hashString(String.join(",", new TreeSet<>(values)), UTF_8).toString();
    return "fingerprint " + hash.substring(0, FINGERPRINT_DIGITS);
  }

  /** As in a flag, such as {@code 1h30m}. */
  private static String duration(long seconds) {
    return Duration.ofSeconds(seconds).toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }
}
