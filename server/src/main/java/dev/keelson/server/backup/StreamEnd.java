package dev.keelson.server.backup;

import dev.keelson.api.backup.SavedChange;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Where a stream of changes ends in the backup location.
 *
 * @param revision all changes up to here are saved
 * @param lastChange the newest saved change, if one of the last files has any
 */
record StreamEnd(long revision, Optional<SavedChange> lastChange) {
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
    for (var file : files.reversed().stream().limit(MAX_FILES).skip(1).toList()) {
      if (end.lastChange.isEmpty()) {
        end = new StreamEnd(end.revision, read(place, file, progress).lastChange);
      }
    }
    return end;
  }

  private static StreamEnd read(BackupPlace place, ChangesFile file, Runnable progress)
      throws IOException {
    long revision = file.after();
    var lastChange = Optional.<SavedChange>empty();
    try (var parts = PartReader.open(place, file)) {
      for (var part = parts.next(); part.isPresent(); part = parts.next()) {
        revision = Math.max(revision, part.get().head().getRevision());
        var changes = part.get().content().getChangesList();
        if (!changes.isEmpty()) {
          lastChange = Optional.of(changes.getLast());
        }
        progress.run();
      }
    }
    return new StreamEnd(revision, lastChange);
  }

  /**
   * Whether the store has another change in place of the last saved one. That happens when all
   * members were reset to older copies of their data directories and have written again.
   */
  boolean isContradictedBy(StoreContent content) {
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
          (at, _, keyValue) -> {
            if (at.main() > saved.getMain() || at.sub() >= saved.getSub()) {
              throw new Reached(Arrays.equals(keyValue, saved.getKeyValue().toByteArray()));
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
