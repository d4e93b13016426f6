package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.state.apply.AlarmRegister;
import dev.keelson.server.support.ShellCommand;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Explains the alarms of a cluster. Every member reports all of them. */
final class Alarms {
  private static final long MIGRATION = AlarmRegister.MIGRATED.getMemberID();

  /** The text form of a message, whose spaces vary, and in which etcd omits a member id of 0. */
  private static final Pattern IN_STATUS =
      Pattern.compile("(?:memberID:\\s*(\\d{1,20})\\s+)?alarm:\\s*(NOSPACE|CORRUPT)");

  /** As in the alert KeelsonStandbyStale. */
  private static final double STALE_STANDBY_SECONDS = 60;

  private record Alarm(long member, boolean isCorrupt) {}

  private Alarms() {}

  static List<Finding> of(ClusterView cluster) {
    var alarms =
        cluster
            .probes()
            .filter(probe -> !probe.isWaiting())
            .flatMap(Alarms::reportedBy)
            .distinct()
            .map(alarm -> explain(alarm, cluster));
    return Stream.concat(alarms, standby(cluster).stream()).toList();
  }

  static boolean isHaltedByMigration(ClusterView cluster) {
    return cluster
        .probes()
        .flatMap(Alarms::reportedBy)
        .anyMatch(new Alarm(MIGRATION, true)::equals);
  }

  private static Optional<Finding> standby(ClusterView cluster) {
    return cluster
        .probes()
        .flatMap(probe -> probe.metrics().named("keelson_migration_standby").stream())
        .filter(sample -> sample.value() > 0)
        .findAny()
        .map(unused -> standbyOfAge(cluster));
  }

  private static Finding standbyOfAge(ClusterView cluster) {
    var age =
        cluster
            .probes()
            .flatMapToDouble(
                probe -> probe.metrics().values("keelson_migration_standby_age_seconds"))
            .filter(seconds -> seconds >= 0)
            .min();
    String migrate = migrateTo(cluster);
    String problem =
        "is the standby of a migration, and rejects the writes of clients; "
            + (age.isEmpty()
                ? "the age of its data is not known"
                : "its data was current %d s ago".formatted((long) age.getAsDouble()));
    return age.orElse(0) > STALE_STANDBY_SECONDS
        ? new Finding(
            Level.ACT_NOW,
            Finding.CLUSTER,
            problem,
            ("If a cut-over is waiting for the old cluster to stop, finish it. Otherwise the"
                    + " migration has stopped, or does not keep up: run %s. If the old cluster has"
                    + " compacted the missing revisions, start over with a new snapshot.")
                .formatted(migrate))
        : new Finding(
            Level.WARNING,
            Finding.CLUSTER,
            problem,
            "Keep %s running. Add --cut-over when you are ready to switch, or to finish a cut-over."
                .formatted(migrate));
  }

  private static String migrateTo(ClusterView cluster) {
    return ShellCommand.of("keelson migrate", cluster.endpoints())
        .with("--endpoints=OLD_ENDPOINTS")
        .inline();
  }

  private static Stream<Alarm> reportedBy(Probe probe) {
    if (probe.status().isEmpty()) {
      return probe.metrics().named("etcd_debugging_server_alarms").stream()
          .filter(sample -> sample.value() > 0)
          .map(
              sample ->
                  new Alarm(
                      sample.id("server_id").orElse(0),
                      sample.label("alarm_type").equals("CORRUPT")));
    }
    return probe.status().get().getErrorsList().stream()
        .flatMap(error -> IN_STATUS.matcher(error).results())
        .map(
            found ->
                new Alarm(
                    found.group(1) == null ? 0 : Long.parseUnsignedLong(found.group(1)),
                    found.group(2).equals("CORRUPT")));
  }

  private static Finding explain(Alarm alarm, ClusterView cluster) {
    String name =
        cluster.members().stream()
            .filter(member -> member.member().getID() == alarm.member)
            .map(ExaminedMember::name)
            .findFirst()
            .orElse("member " + Long.toHexString(alarm.member));
    String disarm = cluster.command("keelson alarm disarm");
    if (!alarm.isCorrupt) {
      return refusal(
          name + " has raised the NOSPACE alarm",
          "Delete keys and compact, or enlarge the disk or the quota. Keelson then clears the"
              + " alarm automatically; with etcd, defragment and run %s.".formatted(disarm));
    }
    if (alarm.member == MIGRATION) {
      return refusal(
          "a migration has halted it; no data is corrupt",
          ("If this is the new cluster, the migration is paused: resume it with %s."
                  + " If this is the old cluster, it has been cut"
                  + " over: stop this one, and let `keelson migrate` finish. Do not disarm the"
                  + " alarm, unless you abandon the migration and no client has written to the new"
                  + " cluster.")
              .formatted(migrateTo(cluster)));
    }
    return alarm.member == 0
        ? refusal(
            "its members hold different data, and no majority agrees (CORRUPT alarm)",
            "Compare the members with %s, remove the member that is wrong, then run %s."
                .formatted(cluster.command("keelson endpoint hashkv --cluster"), disarm))
        : refusal(
            "the data of %s differs from that of the others (CORRUPT alarm)".formatted(name),
            "Replace %s, then run %s.".formatted(name, disarm));
  }

  private static Finding refusal(String cause, String advice) {
    return new Finding(Level.ACT_NOW, Finding.CLUSTER, "refuses writes: " + cause, advice);
  }
}
