package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records that a member has found a corrupt or unreadable file, so that its next run verifies the
 * store before it merges any files. The marker stays in data that is moved aside for a rejoin.
 */
public final class CorruptionMarker {
  private CorruptionMarker() {}

  /** The recorded reason; empty if there is no marker. */
  public static Optional<String> read(Disk disk, Path home) throws IOException {
    return MarkerFile.CORRUPT.readText(disk, home);
  }

  /** The first reason is kept. */
  public static void write(DataDirectory directory, String reason) throws IOException {
    MarkerFile.CORRUPT.create(directory.disk(), directory.home(), reason);
  }

  public static void clear(DataDirectory directory) throws IOException {
    MarkerFile.CORRUPT_STOPPED.delete(directory.disk(), directory.home());
    MarkerFile.CORRUPT.delete(directory.disk(), directory.home());
  }

  /** The store was replaced, so neither a failed read nor a divergence applies to it. */
  public static void clearAll(DataDirectory directory) throws IOException {
    MarkerFile.DIVERGED.delete(directory.disk(), directory.home());
    clear(directory);
  }

  /** The directories that rejoins after corruption have left. */
  public static List<Path> keptCopies(DataDirectory directory) throws IOException {
    var copies = new ArrayList<Path>();
    for (Path copy : directory.movedAside()) {
      if (MarkerFile.CORRUPT.exists(directory.disk(), copy)) {
        copies.add(copy);
      }
    }
    return copies;
  }
}
