package dev.keelson.server.backup;

import java.util.function.LongPredicate;

/**
 * The numbers of data directories, by which the members of this cluster recognize their files.
 *
 * @param own that of this member; 0 if it has none
 */
public record BackupWriters(long own, LongPredicate ofPeer) {
  boolean isKnown(long disk) {
    return disk != 0 && (disk == own || ofPeer.test(disk));
  }

  boolean mayBePeer(long disk) {
    return disk == 0 || (disk != own && ofPeer.test(disk));
  }
}
