package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records that a member has found a corrupt or unreadable file, so that its next start verifies the
 * whole store. The marker stays in data that is moved aside, where it counts the repairs.
 *
 * @param hasStopped whether the member did not keep running on the data
 */
public record CorruptionMarker(String reason, boolean hasStopped) {
  public static Optional<CorruptionMarker> read(Disk disk, Path home) throws IOException {
    boolean hasStopped = MarkerFile.CORRUPT_STOPPED.exists(disk, home);
    return MarkerFile.CORRUPT
        .readText(disk, home)
        .map(text -> new CorruptionMarker(text, hasStopped));
  }

  /** The first reason is kept. */
  public void write(DataDirectory directory) throws IOException {
    MarkerFile.CORRUPT.create(directory.disk(), directory.home(), reason);
    if (hasStopped) {
      MarkerFile.CORRUPT_STOPPED.create(directory.disk(), directory.home(), "");
    }
  }

  public static void clear(DataDirectory directory) throws IOException {
    MarkerFile.CORRUPT_STOPPED.delete(directory.disk(), directory.home());
    MarkerFile.CORRUPT.delete(directory.disk(), directory.home());
  }

  /** The directories that earlier repairs have left. */
  public static List<Path> keptCopies(DataDirectory directory) throws IOException {
    var copies = new ArrayList<Path>();
    for (String name : directory.movedAside()) {
      Path copy = directory.root().resolve(name);
      if (MarkerFile.CORRUPT.exists(directory.disk(), copy)) {
        copies.add(copy);
      }
    }
    return copies;
  }
}
