package dev.keelson.server.backup;

import dev.keelson.api.timeline.TimelineInfo;

/**
 * What a member knows about the backups that it writes.
 *
 * @param incomplete whether the newest state needs another full backup before it can be restored
 * @param checkedEpochSeconds when the files were last found intact; 0 if they were not checked yet
 * @param rolledBackFrom the last revision of the parent timeline, if the cluster was started from
 *     an older copy of its disks and no operator has accepted that; otherwise 0
 */
public record BackupStatus(
    boolean incomplete, long checkedEpochSeconds, TimelineInfo timeline, long rolledBackFrom) {
  /** The status of a member that writes none. */
  static final BackupStatus NONE = new BackupStatus(false, 0, TimelineInfo.getDefaultInstance(), 0);
}
