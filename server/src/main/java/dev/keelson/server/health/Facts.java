package dev.keelson.server.health;

import java.util.Set;

/**
 * What the detectors of a member have found at one tick.
 *
 * @param unsyncedBytes appended to the WAL since its last sync
 * @param isDiskCritical whether it has used the part of its reserve that it can spare for writes
 * @param hasSpaceAlarm whether this member's NOSPACE alarm is raised
 */
public record Facts(
    Set<Condition> conditions,
    Progress progress,
    long walLatencyMicros,
    long unsyncedBytes,
    boolean isDiskCritical,
    boolean hasSpaceAlarm) {

  boolean has(Condition condition) {
    return conditions.contains(condition);
  }
}
