package dev.keelson.server.backup;

import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The revisions that the clusters of all timelines in a location have issued.
 *
 * @param highest 0 if the location has no backups
 * @param unreadable files that may hold higher revisions
 */
public record IssuedRevisions(long highest, List<Problem> unreadable) {
  /** Reads the end of every stream, which needs no key. */
  public static IssuedRevisions in(BackupPlace place) throws IOException {
    long highest = 0;
    var unreadable = new ArrayList<Problem>();
    for (BackupPlace folder : BackupFolder.andFolders(place)) {
      for (SavedStream stream : SavedStream.all(folder, unused -> {})) {
        highest = Math.max(highest, stream.end().revision());
        stream.problems().stream().filter(problem -> !problem.harmless()).forEach(unreadable::add);
      }
    }
    return new IssuedRevisions(highest, List.copyOf(unreadable));
  }

  /** The same for a full backup that is still in its location. Nothing is known for other files. */
  public static IssuedRevisions around(Path file, Disk disk) throws IOException {
    var backup = BackupFile.of(String.valueOf(file.getFileName()));
    Path folder = file.toAbsolutePath().resolveSibling("");
    boolean isNested = BackupFolder.isName(String.valueOf(folder.getFileName()));
    try (var place = new BackupDirectory(disk, isNested ? folder.resolveSibling("") : folder)) {
      return backup.isPresent() && (isNested || !ChangesFile.list(place).isEmpty())
          ? in(place)
          : new IssuedRevisions(0, List.of());
    }
  }
}
