package dev.keelson.server.health;

import java.util.Optional;
import java.util.Set;

/**
 * What the detectors of a member have found at one tick.
 *
 * @param unsyncedBytes appended to the WAL since its last sync
 * @param isDiskCritical whether it has used the part of its reserve that it can spare for writes
 * @param hasSpaceAlarm whether this member's NOSPACE alarm is raised
 * @param survey the latest, while the member is corrupt
 */
public record Facts(
    Set<Condition> conditions,
    Progress progress,
    long walLatencyMicros,
    long unsyncedBytes,
    boolean isDiskCritical,
    boolean hasSpaceAlarm,
    Optional<Survey> survey) {

  boolean has(Condition condition) {
    return conditions.contains(condition);
  }
}
