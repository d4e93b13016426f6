package dev.keelson.server.maintenance.diagnosis;

import com.google.common.primitives.Longs;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.support.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reports whether the newest state can be restored, or why that is not known. */
final class BackupChecks {
  private BackupChecks() {}

  static List<Finding> of(ClusterView cluster) {
    var found = new ArrayList<Finding>();
    for (var member : cluster.members()) {
      if (member.metrics().values("keelson_backup_incomplete").sum() > 0) {
        found.add(
            Finding.impairment(
                member.name(),
                "has incomplete backups: a file that a restore of the newest state needs is missing"
                    + " or corrupt",
                ("The member writes a new full backup automatically. To wait for one, run"
                        + " %s. Then run `keelson snapshot verify LOCATION` to see which earlier"
                        + " revisions are lost.")
                    .formatted(cluster.command("keelson snapshot backup"))));
      }
      member.metrics().named("keelson_backup_rollback").stream()
          .filter(sample -> sample.value() > 0)
          .forEach(sample -> found.add(rollback(sample, cluster)));
    }
    cluster.leader().flatMap(leader -> unchecked(leader, cluster)).ifPresent(found::add);
    return found;
  }

  private static Finding rollback(MetricsPage.Sample sample, ClusterView cluster) {
    long shared = Objects.requireNonNullElse(Longs.tryParse(sample.label("after_revision")), 0L);
    long last = Objects.requireNonNullElse(Longs.tryParse(sample.label("last_revision")), 0L);
    String missing =
        shared == 0
            ? "some of the revisions up to " + last
            : "revisions %d to %d".formatted(shared + 1, last);
    return new Finding(
        last > shared ? Level.ACT_NOW : Level.WARNING,
        Finding.CLUSTER,
        ("was started from an older copy of its disks, or a copy writes to its backup"
                + " location: it lacks %s of timeline %s")
            .formatted(
                last > shared ? missing : "any changes of leases and users after revision " + last,
                sample.label("timeline")),
        ("To get them back, restore all members with `keelson snapshot restore LOCATION"
             + " --timeline=%s --bump-revision=1000000000 --mark-compacted`, which discards later"
             + " writes. To keep the current data, run %s and restart the clients, because"
             + " revisions are being reused.")
            .formatted(
                ShellCommand.quote(sample.label("timeline")),
                cluster.command("keelson snapshot backup --accept-rollback")),
        true);
  }

  private static Optional<Finding> unchecked(ExaminedMember leader, ClusterView cluster) {
    String location = setting(leader, "backup-dir");
    if (!location.equals("not set")) {
      return location.equals("set") ? uncheckedFiles(List.of(leader)) : Optional.empty();
    }
    // A follower writes backups if the leader does not use its location.
    var writers = withLocation(cluster, "set");
    if (!writers.isEmpty()) {
      return uncheckedFiles(writers);
    }
    var unknown = withLocation(cluster, "");
    return unknown.isEmpty()
        ? note(
            "has no continuous backups, so a restore was not checked",
            "Set --backup-dir on every member, or verify your own snapshots.")
        : note(
            "was not checked for continuous backups on %s; the others write none"
                .formatted(Words.names(unknown.stream())),
            "Set --backup-dir on every member, so that backups continue when a member fails.");
  }

  private static List<ExaminedMember> withLocation(ClusterView cluster, String value) {
    return cluster.members().stream()
        .filter(member -> setting(member, "backup-dir").equals(value))
        .toList();
  }

  private static Optional<Finding> uncheckedFiles(List<ExaminedMember> writers) {
    boolean isEncrypted =
        writers.stream()
            .anyMatch(one -> setting(one, "backup-encrypt-to").startsWith("fingerprint"));
    if (writers.stream()
        .allMatch(
            one -> one.metrics().values("keelson_backup_checked_timestamp_seconds").sum() == 0)) {
      return isEncrypted
          ? note(
              "has encrypted backups that were not checked yet, or have no recorded digest",
              "Members can check the next full backup, which `keelson snapshot backup` writes. For"
                  + " earlier ones, run `keelson snapshot verify LOCATION --identity FILE`.")
          : note(
              "has backups that were not checked yet",
              "Run doctor again, or run `keelson snapshot verify LOCATION`.");
    }
    return isEncrypted
        ? note(
            "has encrypted backups, whose content was not checked",
            "Run `keelson snapshot verify LOCATION --identity FILE`.")
        : Optional.empty();
  }

  /** Empty if the member has not reported the flag. */
  private static String setting(ExaminedMember member, String flag) {
    return member.metrics().named("keelson_protection_setting").stream()
        .filter(sample -> sample.label("flag").equals(flag))
        .map(sample -> sample.label("value"))
        .findFirst()
        .orElse("");
  }

  private static Optional<Finding> note(String problem, String advice) {
    return Optional.of(new Finding(Level.NOTE, Finding.CLUSTER, problem, advice));
  }
}
