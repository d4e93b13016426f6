package dev.keelson.server.backup;

import com.google.protobuf.ByteString;
import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.SavedChange;
import dev.keelson.server.support.age.Recipients;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Where a stream of changes ends in the backup location.
 *
 * @param revision all changes up to here are saved
 * @param lastChange the newest saved change, if one of the last files has any
 * @param head of the last whole part; empty if those files have none
 */
record StreamEnd(long revision, Optional<SavedChange> lastChange, PartHead head) {
  /** The files of an idle cluster have no changes, and there can be thousands of them. */
  private static final int MAX_FILES = 8;

  /**
   * Reads the end of a stream.
   *
   * @param files in their order, at least one
   * @param progress runs after each part
   */
  static StreamEnd read(BackupPlace place, List<ChangesFile> files, Runnable progress)
      throws IOException {
    var end = read(place, files.getLast(), progress);
    for (int back = 1; back < files.size(); back++) {
      boolean hasHead = end.head.getRevision() > 0;
      if (hasHead && (end.lastChange.isPresent() || back >= MAX_FILES)) {
        break;
      }
      var earlier = read(place, files.reversed().get(back), progress);
      end = new StreamEnd(end.revision, earlier.lastChange, hasHead ? end.head : earlier.head);
    }
    return end;
  }

  private static StreamEnd read(BackupPlace place, ChangesFile file, Runnable progress)
      throws IOException {
    long revision = file.after();
    var lastChange = Optional.<SavedChange>empty();
    var head = PartHead.getDefaultInstance();
    try (var parts = PartReader.openWithoutKeys(place, file)) {
      for (var part = parts.next(); part.isPresent(); part = parts.next()) {
        head = part.get().head();
        revision = Math.max(revision, head.getRevision());

        var changes = part.get().content().getChangesList();
        if (!changes.isEmpty()) {
          lastChange = Optional.of(changes.getLast());
        } else if (head.hasLastChange()) {
          lastChange = Optional.of(head.getLastChange());
        }
        progress.run();
      }
    }
    return new StreamEnd(revision, lastChange, head);
  }

  /**
   * Whether the store has another change in place of the last saved one. That happens when all
   * members were reset to older copies of their data directories and have written again. Only for
   * parts that record no point of the log.
   */
  boolean isContradictedBy(StoreContent content, Recipients recipients) {
    if (lastChange.isEmpty()) {
      return false;
    }
    var saved = lastChange.get();
    if (saved.getMain() < content.completeFromRevision() || saved.getMain() > content.revision()) {
      return false;
    }
    try {
      content.forEachChange(
          saved.getMain(),
          (at, unused, keyValue) -> {
            if (at.main() > saved.getMain() || at.sub() >= saved.getSub()) {
              var stored =
                  recipients.isEmpty()
                      ? ByteString.copyFrom(keyValue)
                      : Parts.checksum(keyValue, recipients);
              throw new Reached(stored.equals(saved.getKeyValue()));
            }
          });
      return true;
    } catch (Reached reached) {
      return !reached.isSame;
    }
  }

  /** Stops the scan at the position of the saved change. */
  private static final class Reached extends Exception {
    private static final long serialVersionUID = 1L;
    final boolean isSame;

    Reached(boolean isSame) {
      super(null, null, false, false);
      this.isSame = isSame;
    }
  }
}
